package io.heddle.feature.observation;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Limit;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Table;
import io.heddle.model.observation.Cause;
import io.heddle.model.observation.Mark;
import io.heddle.model.observation.ObservationLimits;
import io.heddle.model.observation.ObservationOptions;
import java.util.ArrayList;
import java.util.List;

/**
 * The flows of {@link Table#OBSERVE}. They select the copies to sample, limit them by a meter, and
 * complete their {@link Mark}. Other copies match no flow, so they cost the datapath nothing.
 *
 * <p>Each class of samples has sixteen meters, chosen by the keys of datapath and ingress port. So
 * the load on a host is bounded, and a flood hides only a part of the other ports' samples.
 */
final class SampleFlows {
  /** The bits of each key that choose the meter. */
  static final Bits SHARED_BY = Bits.of(3);

  static final int SHARES = 4;

  static final int PRIORITY = 100;
  static final Bits GROUP_BIT = Bits.of(0x0100_0000_0000L);

  private static final int ALL_PACKETS = Action.Sample.ALL_PACKETS;
  private static final Bits TRACKED = Bits.of(ConnectionState.TRACKED.bit());
  private static final Bits NEW = TRACKED.or(Bits.of(ConnectionState.NEW.bit()));
  private static final Bits SYN = Bits.of(0x02);
  private static final Bits SYN_ACK = Bits.of(0x12);

  private static final List<Action> MARKS =
      List.of(
          new Action.Move(Field.DATAPATH, Short.SIZE, Field.ETH_SRC, Mark.UPPER_DATAPATH_AT, 8),
          new Action.Move(Field.DATAPATH, 0, Field.ETH_DST, Mark.LOWER_DATAPATH_AT, Short.SIZE),
          new Action.Move(Field.INPORT, 0, Field.ETH_DST, Mark.INPORT_AT, Short.SIZE),
          new Action.Move(Field.OUTPORT, 0, Field.ETH_DST, Mark.OUTPORT_AT, Short.SIZE));

  /** The classes of samples, each with meters of its own. */
  private enum Samples {
    REFUSALS(1),
    CONNECTIONS(1),
    DATAGRAMS(ObservationLimits.DATAGRAMS_ONE_IN);

    private final int oneIn;

    Samples(int oneIn) {
      this.oneIn = oneIn;
    }
  }

  private SampleFlows() {}

  /**
   * Returns the flows for some datapaths.
   *
   * @param share the bits {@link #SHARED_BY} of their keys
   */
  static List<Flow> of(Match datapaths, int share, ObservationOptions options) {
    var flows = new ArrayList<Flow>();
    for (int port = 0; port < SHARES; port++) {
      var here = datapaths.and(Field.INPORT, Bits.of(port), SHARED_BY);
      for (var samples : Samples.values()) {
        var actions = actions(samples, share * SHARES + port, options);
        matches(samples, here)
            .forEach(m -> flows.add(Flow.of(Table.OBSERVE, PRIORITY, m, actions)));
      }
    }
    return flows;
  }

  private static List<Match> matches(Samples samples, Match here) {
    var unicast = here.and(Field.ETH_DST, Bits.ZERO, GROUP_BIT);
    var accepted = in(Cause.Group.ACCEPTED, unicast);
    var untracked = accepted.and(Field.CT_STATE, Bits.ZERO, TRACKED);
    var ipv4 = Family.IPV4.of(untracked);
    var ipv6 = Family.IPV6.of(untracked);
    return switch (samples) {
      case REFUSALS -> List.of(in(Cause.Group.ANY, here), in(Cause.Group.UNICAST, unicast));
      case CONNECTIONS ->
          List.of(
              accepted.and(Field.CT_STATE, NEW, NEW),
              ipv4.and(Field.IP_PROTO, 6).and(Field.TCP_FLAGS, SYN, SYN_ACK),
              ipv6.and(Field.IP_PROTO, 6).and(Field.TCP_FLAGS, SYN, SYN_ACK),
              ipv4.and(Field.IP_PROTO, 1).and(Field.ICMPV4_TYPE, 8),
              ipv6.and(Field.IP_PROTO, 58).and(Field.ICMPV6_TYPE, 128));
      case DATAGRAMS -> List.of(ipv4.and(Field.IP_PROTO, 17), ipv6.and(Field.IP_PROTO, 17));
    };
  }

  /** Restricts a match to the copies with a cause of this group. */
  static Match in(Cause.Group group, Match match) {
    return match.and(
        Field.ETH_SRC,
        Bits.of(group.bits()).shiftLeft(Mark.CAUSE_AT),
        Bits.of(Cause.Group.MASK).shiftLeft(Mark.CAUSE_AT));
  }

  /**
   * The meter comes before the random choice, so it lets more packets pass than are sampled. The
   * observation point ID is the number of packets that a record stands for.
   */
  private static List<Action> actions(Samples samples, int share, ObservationOptions options) {
    int oneIn = samples.oneIn * options.oneIn();
    int probability = ALL_PACKETS / oneIn;
    // Open vSwitch counts in thousandths of packets, in 32 bits.
    long rate = Math.min((long) options.rate() * oneIn, 2_000_000);
    int meter = Meter.ofSamples(samples.ordinal() * SHARES * SHARES + share);
    var actions = new ArrayList<Action>();
    actions.add(new Action.Police(new Limit(meter, Limit.Unit.PACKETS, rate, rate)));
    actions.addAll(MARKS);
    var sample =
        new Action.Sample(
            probability, ObservationOptions.COLLECTOR_SET, 0, ALL_PACKETS / probability);
    // Where ovs-vswitchd executes the actions, the meter limits only the first of these two.
    actions.addAll(
        sample.isRandom()
            ? List.of(Action.afterMeter(), sample)
            : List.of(sample, Action.afterMeter()));
    return actions;
  }
}
