package io.heddle.feature.nat;

import static io.heddle.framework.flow.Action.clear;
import static io.heddle.framework.flow.Action.resubmit;
import static io.heddle.framework.flow.Action.set;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.ControlTables.ControlBands;
import io.heddle.framework.flow.DropCause;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Mark;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.RouterInTables.RouterLocalBands;
import io.heddle.framework.flow.RoutingTables.TranslatedBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import java.util.List;
import java.util.stream.Stream;

/**
 * Lets routers vouch for the connections of moved VMs, as the ports of VMs do, and keeps packets
 * inside that no one has vouched for.
 *
 * <p>A packet loses {@link Mark#REPLY} where a router translates it as a request, or without
 * tracking. So a tenant cannot make a reply of its own connection into one beyond its NAT. A packet
 * loses {@link Mark#IF_KNOWN} where it is tracked as a reply. Until then it begins no translation
 * at a gateway, leaves by no port, and does not reach the controller, which would send it on
 * without its marks.
 */
public final class Witnesses implements Feature {
  private static final Bits TRACKED = Bits.of(ConnectionState.TRACKED.bit());
  private static final Bits REPLY = TRACKED.or(Bits.of(ConnectionState.REPLY.bit()));

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(Rule.fixed(Witnesses::emit));
  }

  @Override
  public List<Finisher> finishers() {
    return List.of((network, out) -> out.change(Witnesses::guarded));
  }

  private static void emit(Emission.Sink out) {
    var layer = new Layer.Pipeline();
    var replies = Match.ALL.and(Field.CT_STATE, REPLY, REPLY).and(Mark.REPLY, false);
    var others = Match.ALL.and(Field.CT_STATE, TRACKED, REPLY).and(Mark.REPLY, true);
    var entering = Table.ROUTER_IN_LOCAL;
    var leaving = Table.TRANSLATED;
    out.flow(layer, Flow.of(entering, RouterLocalBands.WITNESSED, replies, vouched(entering)));
    out.flow(layer, Flow.of(entering, RouterLocalBands.WITNESSED, others, denied(entering)));
    out.flow(layer, Flow.of(leaving, TranslatedBands.WITNESSED, replies, vouched(leaving)));
    // A router on one chassis tracks a translated reply again at its inner port, and finds nothing.
    var translated = others.and(Flag.TRANSLATES, true);
    out.flow(layer, Flow.of(leaving, TranslatedBands.WITNESSED, translated, denied(leaving)));
    var unknown =
        Match.ALL
            .and(Field.CT_STATE, TRACKED, REPLY)
            .and(Mark.REPLY, false)
            .and(Mark.IF_KNOWN, true);
    out.flow(
        layer,
        Flow.of(leaving, TranslatedBands.WITNESSED, unknown).because(DropCause.NO_CONNECTION));
    out.flow(
        layer,
        Flow.of(Table.CONTROL, ControlBands.IF_KNOWN, Match.ALL.and(Mark.IF_KNOWN, true))
            .because(DropCause.NO_CONNECTION));
  }

  private static List<Action> vouched(Table table) {
    return List.of(set(Mark.REPLY), clear(Mark.IF_KNOWN), resubmit(table));
  }

  private static List<Action> denied(Table table) {
    return List.of(clear(Mark.REPLY), resubmit(table));
  }

  /** Keeps packets with {@link Mark#IF_KNOWN} from a flow, unless it names marks itself. */
  private static Flow guarded(Flow flow) {
    var table = flow.table();
    boolean forbidden =
        table == Table.GATEWAY
            ? flow.actions().stream().anyMatch(one -> one instanceof Action.Ct ct && ct.commit())
            : (table == Table.PHYSICAL_OUT || table == Table.PORT_OUT) && leaves(flow);
    return forbidden && flow.match().get(Field.MARKS).isEmpty()
        ? flow.with(flow.match().and(Mark.IF_KNOWN, false), flow.actions())
        : flow;
  }

  /** Whether a flow does anything but drop packets, or pass them to rules or another datapath. */
  private static boolean leaves(Flow flow) {
    var tables =
        Stream.concat(
            flow.next().stream(),
            flow.actions().stream()
                .flatMap(
                    one ->
                        one instanceof Action.Resubmit to ? Stream.of(to.table()) : Stream.of()));
    return flow.cause().isEmpty()
        && tables.noneMatch(table -> table.compareTo(Table.PORT_OUT) <= 0);
  }
}
