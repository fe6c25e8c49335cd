package io.heddle.framework.flow;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * ICMP errors, which quote the packet that they are about. Linux translates an error that travels
 * in the original direction of its connection only if the action commits (nf_ct_nat in
 * net/netfilter/nf_nat_ovs.c). An error never begins a connection, so committing it has no other
 * effect.
 */
public final class IcmpErrors {
  private static final int ICMP = 1;
  private static final int ICMPV6 = 58;

  /** Unreachable, time exceeded, parameter problem. */
  private static final List<Integer> TYPES = List.of(3, 11, 12);

  /** The same for ICMPv6, which has a type of its own for packets that are too big. */
  private static final List<Integer> TYPES_IPV6 = List.of(1, 2, 3, 4);

  private static final Bits RELATED = Bits.of(ConnectionState.RELATED.bit());

  private IcmpErrors() {}

  /** Returns one match for each type of error that packets of one IP version can be. */
  public static List<Match> among(Match packets) {
    var family = family(packets);
    var errors = new ArrayList<Match>();
    for (int type : family == Family.IPV4 ? TYPES : TYPES_IPV6) {
      narrowed(packets, Field.IP_PROTO, family == Family.IPV4 ? ICMP : ICMPV6)
          .flatMap(icmp -> narrowed(icmp, type(family), type))
          .ifPresent(errors::add);
    }
    return errors;
  }

  /** Returns the action that applies the translation of an error's connection. */
  public static Action translate(Action.Zone zone, Table next) {
    return new Action.Ct(
        zone, true, Optional.of(next), Optional.of(Translation.EXISTING), List.of());
  }

  /**
   * Returns flows that apply existing translations to packets and to the errors among them. Those
   * for errors have the next priority.
   *
   * @param actions if the last one commits, there is only one flow
   */
  public static List<Flow> including(
      Table table, Priority priority, Match match, List<Action> actions) {
    int last = actions.size() - 1;
    if (!(actions.get(last) instanceof Action.Ct ct) || ct.commit()) {
      return List.of(Flow.of(table, priority, match, actions));
    }
    var committing = new ArrayList<>(actions);
    committing.set(last, translate(ct.zone(), ct.next().orElseThrow()));
    if (areAll(match)) {
      return List.of(Flow.of(table, priority, match, committing));
    }
    var flows = new ArrayList<>(List.of(Flow.of(table, priority, match, actions)));
    among(match).forEach(error -> flows.add(Flow.of(table, priority.plus(1), error, committing)));
    return flows;
  }

  /** Whether all packets of a match are errors, or related to a connection. */
  static boolean areAll(Match match) {
    var family = family(match);
    return match.get(Field.CT_STATE).filter(state -> state.value().overlaps(RELATED)).isPresent()
        || (family == Family.IPV4 ? TYPES : TYPES_IPV6)
            .stream().anyMatch(type -> match.requires(type(family), type));
  }

  private static Family family(Match match) {
    return match.overlaps(Family.IPV4.packets()) ? Family.IPV4 : Family.IPV6;
  }

  private static Field type(Family family) {
    return family == Family.IPV4 ? Field.ICMPV4_TYPE : Field.ICMPV6_TYPE;
  }

  /** Empty if the match requires another value. */
  private static Optional<Match> narrowed(Match match, Field field, int value) {
    return match.get(field).isEmpty()
        ? Optional.of(match.and(field, value))
        : Optional.of(match).filter(same -> same.requires(field, value));
  }
}
