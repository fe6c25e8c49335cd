package io.heddle.openflow;

import io.heddle.framework.punt.PacketInReceiver;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.schema.Row;
import io.heddle.runtime.Timings;
import io.heddle.v1.Controller;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * When members answer packet-ins in place of a switch's owner. Each member decides that from what
 * the switch sends it, so DHCP, DNS and neighbour discovery need neither an election nor a
 * majority. Readable from any thread.
 */
final class Deputies {
  /** Time limit for the owner's receipt of a packet-in, after which the first deputy answers. */
  static final Duration PATIENCE = Duration.ofMillis(750);

  /** Each further deputy waits this much longer, so that it sees the receipts of the one before. */
  static final Duration NEXT = Duration.ofMillis(600);

  /** Time between receipts without packets, while switches need heartbeats. */
  static final Duration PULSE = Timings.HEARTBEAT.multipliedBy(4);

  /**
   * Time limit for any receipt while switches need heartbeats; shorter than they send copies of DNS
   * queries.
   */
  static final Duration SILENCE = PULSE.multipliedBy(2);

  private final ChassisDirectory directory;
  private final PacketInReceiver receiver;
  private volatile boolean exist;
  private volatile OptionalLong pulses = OptionalLong.empty();

  Deputies(ChassisDirectory directory, PacketInReceiver receiver) {
    this.directory = directory;
    this.receiver = receiver;
  }

  /** Follows the rows; returns whether {@link #pulses} begin now. */
  boolean update(long now) {
    exist = members(directory.ownership()).count() > 1;
    var before = pulses;
    pulses =
        exist && receiver.sendsHeartbeats()
            ? OptionalLong.of(before.orElse(now))
            : OptionalLong.empty();
    return before.isEmpty() && pulses.isPresent();
  }

  /** Whether there are other members, and all send receipts. */
  boolean exist() {
    return exist;
  }

  /** Since when receipts are sent also without packets; empty if they are not. */
  OptionalLong pulses() {
    return pulses;
  }

  /**
   * How much longer than the first deputy this member waits. The order differs between chassis,
   * which spreads the load. An owner that is not the switch's master comes last.
   */
  Duration delay(UUID chassis) {
    var ownership = directory.ownership();
    var owner = ownership.owner(directory.name(chassis)).orElse("");
    var members = members(ownership).filter(name -> !name.equals(owner)).sorted().toList();
    int place = members.indexOf(ownership.self());
    return NEXT.multipliedBy(
        place < 0
            ? members.size()
            : Math.floorMod(place + (long) chassis.hashCode(), members.size()));
  }

  /** After a recovery, a member can own chassis before it has written its row. */
  private Stream<String> members(Ownership ownership) {
    var started = directory.network().rows(Controller.class).values().stream().map(Row::name);
    return Stream.concat(started, ownership.shares().keySet().stream()).distinct();
  }
}
