package io.heddle.feature.acl;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.pipeline.StoredFunction.POSITION;
import static io.heddle.framework.pipeline.StoredFunction.WIDTH;

import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.acl.Acls.MeaningOf;
import io.heddle.feature.function.FunctionGroups;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Register;
import io.heddle.framework.pipeline.StoredFunction;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.PortGroups.Scope;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.v1.Acl;
import io.heddle.v1.NetworkFunctionGroup;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Names the group of network functions that gets a packet, in {@link Field#FUNCTION}. A connection
 * is stored with the group of its last request, so that replies take the same way.
 */
public final class Functions {
  private static final Register GROUP = Register.of(Field.FUNCTION);

  static final Action NONE = load(GROUP, 0);

  /** Stores the group with a connection. */
  static final Action STORED = new Action.Move(Field.FUNCTION, 0, Field.CT_LABEL, POSITION, WIDTH);

  /** Finds it there, if {@link #NONE} came before. */
  static final Action FOUND = new Action.Move(Field.CT_LABEL, POSITION, Field.FUNCTION, 0, WIDTH);

  private static final String UNUSED =
      "network_function_group has no effect, because the rule accepts no packets; remove it";

  private static final String SAME_WAY =
      "reply that passes a network function the same way as its request";

  private Functions() {}

  /** The rules of some ports for one direction. */
  public record Side(Scope scope, boolean leaving) {}

  /** A group that rules name. Those that can refuse packets are first in order. */
  record Group(int id, boolean taps) implements Comparable<Group> {
    @Override
    public int compareTo(Group other) {
      return taps == other.taps ? Integer.compare(id, other.id) : Boolean.compare(taps, other.taps);
    }
  }

  static final Relation<Side, Group> GROUPS =
      Relation.inOrder(
          new Relation<Side, Group>(
              "FUNCTIONS_OF_ACLS",
              Acls.rules(packets -> packets.meaning().function() != 0),
              (applied, network) -> {
                var meaning = network.ask(new MeaningOf(applied.acl()));
                var side = new Side(applied.scope(), meaning.leaving());

                var rule = network.get(Acl.class, applied.acl()).orElseThrow();
                boolean taps = FunctionGroups.taps(group(rule, network).orElseThrow());
                return List.of(new Pair<>(side, new Group(meaning.function(), taps)));
              }));

  /** The ID of a rule's group; 0 if it has none. */
  static int of(Acl rule, Reads network) {
    return group(rule, network).map(NetworkFunctionGroup::getId).orElse(0);
  }

  /** Whether the packets of a rule may pass only through a function. */
  static boolean mustInspect(Acl rule, Reads network) {
    return group(rule, network)
        .filter(group -> !FunctionGroups.taps(group) && !group.getFallback().equals("fail-open"))
        .isPresent();
  }

  private static Optional<NetworkFunctionGroup> group(Acl rule, Reads network) {
    return FunctionGroups.of(rule).flatMap(group -> network.get(NetworkFunctionGroup.class, group));
  }

  /** The actions of a rule that accepts a packet. */
  static List<Action> named(int group) {
    return group == 0 ? List.of() : List.of(load(GROUP, group));
  }

  /** Restricts a match to packets and connections without a group. */
  static Match without(Match match, Bits label, Bits mask) {
    return match.and(GROUP, 0).and(Field.CT_LABEL, label, mask.or(StoredFunction.MASK));
  }

  /**
   * Gives all fragments of requests a group. Only the first one shows its rule, and Open vSwitch
   * treats all as the last one (see {@link Fragments}), so they would pass no function otherwise.
   */
  static void emitFragments(Side side, Reads network, Emission.Sink out) {
    boolean leaving = side.leaving();
    var group = load(GROUP, network.first(GROUPS, side).orElseThrow().id());
    var tracked = Bits.of(ConnectionState.TRACKED.bit());
    var here = Acls.here(side.scope(), network).and(Field.CT_STATE, tracked, tracked);
    // A port may be in a scope of each kind, and in several wide groups.
    int priority =
        switch (side.scope()) {
          case Scope.Switch _ -> 1;
          case Scope.Links _ -> 2;
          case Scope.Groups groups -> groups.wide().map(wide -> 3 + wide.ordinal()).orElse(2);
        };
    for (var family : Family.values()) {
      var fragments = family.of(here).and(Field.IP_FRAG, Bits.of(1), Bits.of(1));
      out.flow(
          Acls.layer(side.scope(), network),
          Flow.of(
                  Tables.replies(leaving),
                  priority,
                  fragments,
                  load(Tables.rule(leaving), 0),
                  group)
              .then(Tables.first(leaving)));
    }
  }

  /**
   * Accepts replies that pass a function's port the same way as their request. A rule for an
   * untracked port, such as that of a router, sends both to the function as requests.
   */
  static void emitReplies(Port port, Layer layer, Emission.Sink out) {
    for (boolean leaving : List.of(false, true)) {
      var here =
          Match.of(Field.DATAPATH, port.datapath())
              .and(leaving ? Field.OUTPORT : Field.INPORT, port.key());
      Sessions.emitReplies(here, leaving, 0, Decision.answer(SAME_WAY), layer, out);
    }
  }

  static Optional<String> fault(UUID acl, Reads network) {
    var row = network.get(Acl.class, acl).orElseThrow();
    return Optional.of(UNUSED)
        .filter(text -> row.hasNetworkFunctionGroup() && FunctionGroups.of(row).isEmpty());
  }
}
