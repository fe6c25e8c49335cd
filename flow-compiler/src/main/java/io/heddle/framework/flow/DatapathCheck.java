package io.heddle.framework.flow;

import io.heddle.framework.flow.Translation.Kind;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds flows that OpenFlow allows, but that fail or are slow on one of Open vSwitch's datapaths.
 */
final class DatapathCheck {
  private static final Bits REPLY = Bits.of(ConnectionState.REPLY.bit());
  private static final Bits TRANSLATED =
      Bits.of(
          ConnectionState.SOURCE_TRANSLATED.bit() | ConnectionState.DESTINATION_TRANSLATED.bit());

  /**
   * The tables in which the search for established packets ends above the flows with these states.
   */
  private static final Set<Table> SCREENED =
      Set.of(
          Table.ROUTER_IN_CHOOSE,
          Table.RECOVERY_RESULT,
          Table.GATEWAY_RECOVERY,
          Table.TRANSLATED,
          Table.SWITCH_IN_TRANSLATE);

  /**
   * Those in which only routers with OVN's two zones or with dnat_force_snat_ip have such flows,
   * and the one for packets on their way to the controller, which TC refuses anyway.
   */
  private static final Set<Table> EXCEPTED =
      Set.of(Table.ROUTER_IN_NAT, Table.ROUTER_IN_TRANSLATED, Table.GATEWAY, Table.ROUTER_ERROR);

  private static final Set<Field> ADDRESSES =
      EnumSet.of(Field.IPV4_SRC, Field.IPV4_DST, Field.IPV6_SRC, Field.IPV6_DST);

  /** A match of only these fields takes the ordinary packets of a network or a port. */
  private static final Set<Field> GENERAL =
      EnumSet.of(
          Field.DATAPATH,
          Field.INPORT,
          Field.OUTPORT,
          Field.CLASS,
          Field.ETH_TYPE,
          Field.ETH_DST,
          Field.CT_STATE);

  private DatapathCheck() {}

  /**
   * A flow adds its mask to the megaflows of all packets that are merely compared with it. Users
   * may accept that in their own rules.
   */
  static boolean preventsOffload(Table table, Field field, Bits mask) {
    return field == Field.CT_STATE
        && mask.overlaps(TRANSLATED)
        && !SCREENED.contains(table)
        && !EXCEPTED.contains(table)
        && !table.matches().containsAll(FieldSets.FILTERED);
  }

  /**
   * A megaflow matches all bits that an action reads. Only routers need them, for next hops and
   * errors.
   */
  static boolean splitsMegaflows(Table table, Match match, Action.Move move) {
    return ADDRESSES.contains(move.from())
        && table.stage().compareTo(Stage.SWITCH_ADMISSION) >= 0
        && table.stage() != Stage.ROUTER_ERRORS
        && GENERAL.containsAll(match.fields().keySet());
  }

  /** Whether {@link Action#afterMeter} comes before all actions that may lead to a nested one. */
  static boolean flushesMeter(List<Action> actions) {
    return actions.stream()
        .dropWhile(DatapathCheck::isFlat)
        .findFirst()
        .equals(Optional.of(Action.afterMeter()));
  }

  private static boolean isFlat(Action action) {
    return action instanceof Action.Police
        || action instanceof Action.Load
        || action instanceof Action.Move
        || (action instanceof Action.Sample sample && !sample.isRandom());
  }

  /** Returns the fault of an action for the packets of a flow; empty if it has none. */
  static Optional<String> fault(Flow flow, Action.Ct ct) {
    var match = flow.match();
    if (ct.translation().isEmpty()) {
      return Optional.empty();
    }
    var translation = ct.translation().get();
    if (translation.kind() != Kind.EXISTING) {
      return Optional.of("translates an end to itself, which aborts Open vSwitch 3.1.0")
          .filter(fault -> changesNothing(flow, translation));
    }
    boolean errors = IcmpErrors.areAll(match);
    if (ct.commit()) {
      return Optional.of(
              "begins connections with an empty translation, which aborts Open vSwitch 3.1.0")
          .filter(fault -> !errors);
    }
    boolean replies = match.get(Field.CT_STATE).filter(s -> s.value().overlaps(REPLY)).isPresent();
    return Optional.of("translates related packets without a commit, which Linux ignores")
        .filter(fault -> errors && !replies);
  }

  /** Whether the match requires the destination that the translation writes, and it stays. */
  private static boolean changesNothing(Flow flow, Translation translation) {
    var match = flow.match();
    if (translation.kind() != Kind.DESTINATION || translation.addresses().isEmpty()) {
      return false;
    }
    var address = translation.addresses().get().first();
    var field = Family.of(address).destination();
    return match.get(field).equals(Optional.of(new Match.Masked(Bits.of(address), field.all())))
        && flow.actions().stream()
            .noneMatch(action -> action instanceof Action.Load load && load.field() == field)
        && translation.ports().stream().allMatch(ports -> keepsPort(match, ports));
  }

  private static boolean keepsPort(Match match, Translation.Range<Integer> ports) {
    return ports.first().equals(ports.last())
        && Stream.of(Field.TCP_DST, Field.UDP_DST, Field.SCTP_DST)
            .anyMatch(field -> match.requires(field, ports.first()));
  }
}
