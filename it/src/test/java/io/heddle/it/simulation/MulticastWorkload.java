package io.heddle.it.simulation;

import io.heddle.framework.flow.Punt;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.IgmpGroup;
import io.heddle.v1.LogicalSwitch;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/** A VM changes its group with IGMPv2 (RFC 2236), and does not always report that it leaves one. */
final class MulticastWorkload implements Workload {
  private static final int IGMP = 2;
  private static final int REPORT = 0x16;
  private static final int LEAVE = 0x17;

  private final Guest guest;
  private String group = "239.0.0.1";

  MulticastWorkload(Guest guest) {
    this.guest = guest;
    guest.every(Duration.ofSeconds(3), () -> send(REPORT));
  }

  private void send(int type) {
    var address = Guest.ip(group);
    int number = (int) address.bits().low();
    int sum = (type << 8) + (number >>> 16) + (number & 0xffff);
    var message =
        ByteBuffer.allocate(8)
            .putShort((short) (type << 8))
            .putShort((short) ~(sum + (sum >>> 16)))
            .putInt(number);
    guest.punt(Punt.MULTICAST_GROUPS, guest.packet(address, IGMP, message));
  }

  @Override
  public void change(RandomGenerator random) {
    if (random.nextBoolean()) {
      send(LEAVE);
    } else if (random.nextBoolean()) {
      guest.move(random);
    }
    group = "239.0.0." + random.nextInt(1, 4);
  }

  @Override
  public List<String> lacking(Snapshot rows) {
    var snoops =
        rows.byName(LogicalSwitch.class, "green")
            .orElseThrow()
            .getOtherConfigOrThrow("mcast_snoop");
    return Workload.expect(
        "the groups",
        snoops.equals("true") ? List.of(group) : List.of(),
        rows.values(IgmpGroup.class).map(IgmpGroup::getAddress).toList());
  }
}
