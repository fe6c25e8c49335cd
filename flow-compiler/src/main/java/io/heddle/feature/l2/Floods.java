package io.heddle.feature.l2;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.pipeline.Bounds;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.Nodes.Node;
import io.heddle.framework.topology.Segments;
import io.heddle.framework.topology.Segments.Linked;
import io.heddle.runtime.Threshold;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Limits on the copies of a flooded frame. Each other chassis costs one look-up and the actions of
 * one tunnel; each local port costs one output, and one look-up or those of its rules. Routers get
 * no copies. Copies that would exceed {@link Bounds} are made in batches with bounds of their own.
 * The copies for a multicast group have no batches, and so lower limits.
 */
public final class Floods {
  /** Limit on linked switches that a frame is copied into. */
  public static final int SWITCHES = 64;

  /** Limit on chassis that a frame is copied to, including the sender's. */
  public static final int CHASSIS = 1_024;

  /** Limit on ports of one chassis that a frame is copied to. */
  public static final int PORTS = 1_024;

  /** Limit on chassis that a packet for a multicast group is copied to. */
  public static final int GROUP_CHASSIS = 512;

  /**
   * Copies to chassis in one batch. The userspace datapath has room for about 120, and Linux can
   * defer ten batches.
   */
  public static final int TUNNEL_BATCH = 112;

  /**
   * Copies in one batch, in switches with rules for frames that leave by a port. It leaves room for
   * the longest path before the switch, or for the most linked switches.
   */
  public static final int FILTER_BATCH = 192;

  /** Look-ups of a frame that leaves by one filtered port. */
  public static final int FILTER_LOOKUPS = 12;

  /** Size of one copy in the flow that makes all copies, which must fit into one message. */
  public static final int COPY_BYTES = 56;

  /** Size of the actions that send into a Geneve tunnel over IPv6, the largest case. */
  static final int TUNNEL_BYTES = 84;

  static final int OUTPUT_BYTES = 8;

  /** Look-ups from a port into a switch and from there into groups, including error replies. */
  public static final int SWITCH_LOOKUPS = 20;

  /** The look-up before tunnels that finds MAC addresses of the form of {@link NextHopMacs}. */
  private static final int ESCAPE_LOOKUPS = 1;

  /** Look-ups from one router into the next, including error replies. */
  public static final int ROUTER_LOOKUPS = 20;

  /** Size of the actions with which a router answers oversized packets. */
  static final int ROUTER_BYTES = 160;

  private Floods() {}

  /** Most look-ups of a flooded packet outside of batches, after the given number of routers. */
  public static int lookUps(int routers) {
    return lookUps(routers, 1);
  }

  /** The same for a flood through the given number of linked switches. */
  public static int lookUps(int routers, int switches) {
    return switches * SWITCH_LOOKUPS
        + ESCAPE_LOOKUPS
        + TUNNEL_BATCH
        + PORTS
        + routers * ROUTER_LOOKUPS;
  }

  /** Size of the actions of such a packet, in bytes. */
  public static int bytes(int routers) {
    return TUNNEL_BATCH * TUNNEL_BYTES + PORTS * OUTPUT_BYTES + routers * ROUTER_BYTES;
  }

  /**
   * Size of the floods of a switch and all switches linked with it.
   *
   * @param switches number of switches
   * @param chassis number of copies to chassis, one per switch and chassis with ports of it
   * @param ports number of ports on the chassis that has most
   * @param fullest that chassis; empty if there are no ports
   * @param most limit on the number of ports
   */
  public record Size(int switches, int chassis, int ports, Optional<UUID> fullest, int most) {}

  /**
   * Size of a switch's floods if it exceeds a limit. Reads only the number of ports per chassis,
   * not the ports themselves.
   */
  public record TooLargeAt(UUID logicalSwitch) implements Query.Inline<Optional<Size>> {
    @Override
    public Optional<Size> answer(Reads network) {
      return network.ask(new Linked(logicalSwitch))
          ? network.ask(new SegmentTooLarge(Segments.first(logicalSwitch, network)))
          : tooLarge(sum(Set.of(logicalSwitch), network));
    }
  }

  private static Optional<Size> tooLarge(Size size) {
    return Optional.of(size)
        .filter(s -> s.switches() > SWITCHES || s.chassis() > CHASSIS || s.ports() > s.most());
  }

  /** A separate query per segment, so that most port changes do not reach its switches. */
  private record SegmentTooLarge(Node first) implements Query<Optional<Size>> {
    @Override
    public Optional<Size> answer(Reads network) {
      return tooLarge(sum(network.ask(new Segments.Members(first.uuid())), network));
    }
  }

  private static Size sum(Set<UUID> switches, Reads network) {
    int copies = 0;
    var ports = new HashMap<UUID, Integer>();
    for (var one : switches) {
      var counts = network.counts(BoundPorts.CHASSIS_OF, one);
      copies += counts.size();
      counts.forEach((chassis, count) -> ports.merge(chassis, count, Integer::sum));
    }
    var most =
        ports.entrySet().stream()
            .max(Map.Entry.<UUID, Integer>comparingByValue().thenComparing(Map.Entry::getKey));
    return new Size(
        switches.size(),
        copies,
        most.map(Map.Entry::getValue).orElse(0),
        most.map(Map.Entry::getKey),
        PORTS);
  }

  /**
   * Limits on one kind of copies.
   *
   * @param direct the most that are made without batches
   * @param batch the most in one batch
   */
  public record Quota(int most, int direct, int batch) {
    /** For copies that cost one look-up each, of which there are normally few. */
    public static final Quota PLAIN = atOnce(PORTS);

    /** The same with room for other copies outside of batches. */
    Quota leaving(int others) {
      return new Quota(most, Math.max(0, direct - others), batch);
    }

    /** A quota without batches. */
    public static Quota atOnce(int most) {
      return new Quota(most, most, most);
    }
  }

  /**
   * Limits on the copies that one switch makes.
   *
   * @param groupChassis the limit on chassis for a multicast group
   * @param groupPorts the limit on ports for a multicast group
   */
  public record Share(Quota chassis, Quota ports, int groupChassis, int groupPorts) {}

  /**
   * The share of one switch. Linked switches divide the limits equally if they exceed them
   * together, and always divide the room outside of batches.
   */
  public record ShareOf(UUID logicalSwitch) implements Query<Share> {
    @Override
    public Share answer(Reads network) {
      return network.ask(new Linked(logicalSwitch))
          ? network.ask(new SegmentShare(Segments.first(logicalSwitch, network)))
          : share(
              new Size(1, 0, 0, Optional.empty(), PORTS), Need.LEAVING.in(logicalSwitch, network));
    }
  }

  private record SegmentShare(Node first) implements Query<Share> {
    @Override
    public Share answer(Reads network) {
      var switches = network.ask(new Segments.Members(first.uuid()));
      // Within the limits, the numbers of chassis and ports do not matter.
      var size =
          network
              .ask(new SegmentTooLarge(first))
              .orElse(new Size(switches.size(), 0, 0, Optional.empty(), PORTS));
      return share(size, switches.stream().anyMatch(one -> Need.LEAVING.in(one, network)));
    }
  }

  private static Share share(Size size, boolean filtered) {
    int switches = size.switches();
    int batch = filtered ? FILTER_BATCH : PORTS;
    return new Share(
        new Quota(
            part(CHASSIS, size.chassis(), switches),
            Threshold.DIRECT_COPIES.of(TUNNEL_BATCH / switches),
            TUNNEL_BATCH),
        new Quota(
            part(PORTS, size.ports(), switches),
            filtered ? Threshold.DIRECT_COPIES.of(batch / switches) : PORTS,
            batch),
        part(GROUP_CHASSIS, size.chassis(), switches),
        part(batch, size.ports(), switches));
  }

  private static int part(int limit, int together, int switches) {
    return together > limit ? Math.max(1, limit / switches) : limit;
  }
}
