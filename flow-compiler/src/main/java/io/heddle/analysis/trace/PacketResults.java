package io.heddle.analysis.trace;

import io.heddle.analysis.trace.Trace.Clashed;
import io.heddle.analysis.trace.Trace.Copied;
import io.heddle.analysis.trace.Trace.Decided;
import io.heddle.analysis.trace.Trace.Delivered;
import io.heddle.analysis.trace.Trace.Delivery;
import io.heddle.analysis.trace.Trace.Drop;
import io.heddle.analysis.trace.Trace.Exhausted;
import io.heddle.analysis.trace.Trace.Expired;
import io.heddle.analysis.trace.Trace.Handover;
import io.heddle.analysis.trace.Trace.Hop;
import io.heddle.analysis.trace.Trace.Looked;
import io.heddle.analysis.trace.Trace.Lost;
import io.heddle.analysis.trace.Trace.Punted;
import io.heddle.analysis.trace.Trace.Resubmitted;
import io.heddle.analysis.trace.Trace.Step;
import io.heddle.analysis.trace.Trace.Suppressed;
import io.heddle.analysis.trace.Trace.Tracked;
import io.heddle.analysis.trace.Trace.Tunnelled;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.DropCause;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.UnitKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Determines the results of a packet at one host. */
final class PacketResults {
  private PacketResults() {}

  static Stream<Delivery> deliveries(Hop hop) {
    return deliveries(hop, sent(hop));
  }

  /** Deliveries of the packet itself, without those of copies for mirrors. */
  static Stream<Delivery> arrivals(Hop hop) {
    return deliveries(hop, own(hop.steps()));
  }

  private static Stream<Delivery> deliveries(Hop hop, Stream<Step> steps) {
    return steps
        .filter(Delivered.class::isInstance)
        .map(Delivered.class::cast)
        .map(d -> new Delivery(hop.host(), d.ofport(), d.to(), d.packet()));
  }

  static Stream<Handover> handovers(Hop hop) {
    return sent(hop)
        .filter(Punted.class::isInstance)
        .map(Punted.class::cast)
        .map(p -> new Handover(hop.host(), p.why(), p.packet(), p.registers()));
  }

  static Stream<Decided> decisions(Hop hop) {
    return all(hop.steps())
        .filter(Looked.class::isInstance)
        .map(Looked.class::cast)
        .flatMap(looked -> decided(hop, looked).stream());
  }

  static Optional<Decided> decided(Hop hop, Looked looked) {
    return looked
        .hit()
        .flatMap(Trace.Hit::decision)
        .map(decision -> new Decided(hop.host(), looked.table(), decision, isolated(looked)));
  }

  private static Optional<Trace.PortKey> isolated(Looked looked) {
    var match = looked.hit().orElseThrow().key().match();
    boolean ingress = !match.overlaps(Match.ALL.and(Flag.ISOLATED_INGRESS, false));
    if (!ingress && match.overlaps(Match.ALL.and(Flag.ISOLATED_EGRESS, false))) {
      return Optional.empty();
    }
    var registers = looked.registers();
    var port = registers.getOrDefault(ingress ? Field.OUTPORT : Field.INPORT, Bits.ZERO);
    var datapath = registers.getOrDefault(Field.DATAPATH, Bits.ZERO);
    return Optional.of(new Trace.PortKey(datapath.low(), (int) port.low()));
  }

  /** Packets that the host sent; none if it failed. */
  static Stream<Step> sent(Hop hop) {
    return hop.failure().isPresent() ? Stream.of() : all(hop.steps()).filter(PacketResults::isSent);
  }

  private static boolean isSent(Step step) {
    return step instanceof Delivered || step instanceof Tunnelled || step instanceof Punted;
  }

  /** All steps, each followed by its inner steps. */
  static Stream<Step> all(List<Step> steps) {
    return steps.stream().flatMap(s -> Stream.concat(Stream.of(s), all(within(s))));
  }

  /** The steps of the packet itself, without those of copies for mirrors. */
  static Stream<Step> own(List<Step> steps) {
    return steps.stream()
        .filter(step -> !(step instanceof Copied copy && mirrors(copy)))
        .flatMap(step -> Stream.concat(Stream.of(step), own(within(step))));
  }

  /** The tunnels by which copies for mirrors left the host. */
  static Stream<Tunnelled> mirrored(Hop hop) {
    return all(hop.steps())
        .filter(step -> step instanceof Copied copy && mirrors(copy))
        .flatMap(copy -> all(within(copy)))
        .filter(Tunnelled.class::isInstance)
        .map(Tunnelled.class::cast);
  }

  /** Whether a copy was made for mirrors. */
  private static boolean mirrors(Copied copy) {
    return copy.steps().stream()
        .anyMatch(
            step ->
                step instanceof Resubmitted to
                    && (to.table() == Table.MIRROR_SENT || to.table() == Table.MIRROR_RECEIVED));
  }

  private static List<Step> within(Step step) {
    if (step instanceof Resubmitted resubmitted) {
      return isTrial(resubmitted) ? List.of() : resubmitted.steps();
    }
    if (step instanceof Tracked tracked) {
      return tracked.steps();
    }
    return step instanceof Copied copied ? copied.steps() : List.of();
  }

  /** Whether rules only judge a packet of a moved VM on trial, and so decide nothing. */
  private static boolean isTrial(Resubmitted step) {
    return step.table() == Table.SWITCH_IN_PICKUP || step.table() == Table.SWITCH_OUT_PICKUP;
  }

  static Stream<Drop> drops(Hop hop) {
    if (hop.failure().isPresent()) {
      var failed =
          new Drop(
              hop.host(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              hop.failure().get().equals(ProcessingCounter.TOO_DEEP)
                  ? DropCause.LOOP
                  : DropCause.NONE,
              hop.failure().get());
      return Stream.of(failed);
    }
    if (own(hop.steps()).anyMatch(step -> isSent(step) && !observed(step))) {
      return Stream.of();
    }
    var drops = new ArrayList<Drop>();
    ends(hop, hop.steps(), Optional.empty(), drops);
    return drops.stream();
  }

  /** Whether the controller got a copy of a packet that the switch decided about itself. */
  private static boolean observed(Step step) {
    return step instanceof Punted punted && punted.why().reason().copy();
  }

  /** Whether a copy was made for the controller, as a packet-in or a sample. */
  private static boolean reports(Copied copy) {
    return copy.steps().stream()
        .anyMatch(
            step ->
                step instanceof Resubmitted to
                    && (to.table() == Table.CONTROL || to.table() == Table.OBSERVE));
  }

  /**
   * Collects the drops.
   *
   * @param resubmitted first table of the steps if the calling flow continues after them. In that
   *     case a flow that only sets something does not end the packet
   */
  private static void ends(
      Hop hop, List<Step> steps, Optional<Table> resubmitted, List<Drop> drops) {
    var last = Optional.<Looked>empty();
    var refused = Optional.<Looked>empty();
    int before = drops.size();
    for (var step : steps) {
      if (step instanceof Looked looked) {
        refused = last.filter(rule -> enforces(looked));
        last = Optional.of(looked);
      } else if (step instanceof Resubmitted inner && !isTrial(inner)) {
        ends(hop, inner.steps(), Optional.of(inner.table()), drops);
      } else if (step instanceof Copied inner) {
        if (!reports(inner) && !mirrors(inner)) {
          ends(hop, inner.steps(), Optional.empty(), drops);
        }
      } else if (step instanceof Tracked inner) {
        ends(hop, inner.steps(), Optional.empty(), drops);
      } else if (step instanceof Exhausted) {
        drops.add(drop(hop, last, Exhausted.WHY));
      } else if (step instanceof Clashed) {
        drops.add(drop(hop, last, Clashed.WHY));
      } else if (step instanceof Suppressed) {
        drops.add(drop(hop, last, "it arrived from that port"));
      } else if (step instanceof Expired) {
        drops.add(drop(hop, last, "its TTL has expired"));
      } else if (step instanceof Lost lost) {
        drops.add(drop(hop, last, "there is no port " + lost.ofport()));
      }
    }
    boolean explained = drops.size() > before;
    if (!explained && last.filter(l -> ended(l, resubmitted)).isPresent()) {
      var drop = end(hop, refused.orElse(last.get()));
      drops.add(refused.isPresent() ? drop.because(DropCause.ACL) : drop);
    }
  }

  /** Whether the look-up only drops what a rule in an earlier table has refused. */
  private static boolean enforces(Looked looked) {
    return (looked.table() == Table.SWITCH_IN_SESSION || looked.table() == Table.SWITCH_OUT_SESSION)
        && looked.hit().flatMap(Trace.Hit::next).isEmpty();
  }

  private static boolean ended(Looked last, Optional<Table> resubmitted) {
    if (last.table() == Table.ANNOUNCED_NEIGHBOUR) {
      return false;
    }
    return resubmitted.isEmpty()
        || enforces(last)
        || last.hit()
            .map(h -> h.actions().stream().allMatch(PacketResults::samples))
            .orElse(!searched(last.table()));
  }

  private static boolean samples(Action action) {
    return action instanceof Action.Sample
        || (action instanceof Action.Clone copy
            && copy.actions().contains(Action.resubmit(Table.OBSERVE)));
  }

  /** The flow that matched, unless it exists only to sample the packets that no flow matches. */
  private static Optional<Trace.Hit> hit(Looked looked) {
    return looked.hit().filter(hit -> !hit.origin().feature().equals("Observation"));
  }

  /** Whether packets go on if they match no flow of the table. */
  private static boolean searched(Table table) {
    return table.learned()
        || table == Table.METERED
        || table == Table.LENDER
        || table == Table.RETURN
        || table.stage() == Stage.SERVICE_LOOKUP
        || table.stage() == Stage.TUNNEL_SESSIONS;
  }

  private static Drop end(Hop hop, Looked last) {
    return drop(hop, Optional.of(last), hit(last).isPresent() ? "" : "no flow matched");
  }

  private static Drop drop(Hop hop, Optional<Looked> last, String why) {
    return new Drop(
        hop.host(),
        last.map(looked -> looked.registers().get(Field.DATAPATH)).map(Bits::low),
        last.map(Looked::table),
        last.flatMap(looked -> hit(looked).map(hit -> origin(hit, looked))),
        last.flatMap(looked -> looked.hit().flatMap(Trace.Hit::cause).or(looked.table()::drops))
            .orElse(DropCause.NONE),
        why);
  }

  /** Names the switch or router of the packet, although the flow is one that they share. */
  private static UnitKey origin(Trace.Hit hit, Looked looked) {
    var unit = hit.origin();
    var match = hit.key().match();
    if (looked.table() != Table.ROUTER_IN_UNKNOWN
        && Stream.of(Flag.USUAL_FILTER, Flag.SILENT_ROUTER)
            .noneMatch(
                flag ->
                    match
                        .get(flag.field())
                        .filter(bits -> bits.mask().overlaps(flag.bit()))
                        .isPresent())) {
      return unit;
    }
    var in = new TracedNetwork.DatapathKey(looked.registers().get(Field.DATAPATH).low());
    return new UnitKey(unit.feature(), unit.rule(), in, unit.layer());
  }
}
