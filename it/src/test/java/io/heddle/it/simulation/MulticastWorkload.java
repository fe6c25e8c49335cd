package io.heddle.it.simulation;

import io.heddle.framework.flow.Punt;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.IgmpGroup;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Transaction;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;

/** A VM changes its group with IGMPv2 (RFC 2236), and does not always report that it leaves one. */
final class MulticastWorkload implements Workload {
  private static final int IGMP = 2;
  private static final int REPORT = 0x16;
  private static final int LEAVE = 0x17;

  private final SimulatedLog log;
  private final Guest guest;
  private String group = "239.0.0.1";

  MulticastWorkload(SimulatedLog log, Guest guest) {
    this.log = log;
    this.guest = guest;
    guest.every(Duration.ofSeconds(3), () -> send(REPORT));
  }

  private void send(int type) {
    var address = Guest.ip(group);
    int number = (int) address.low();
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
    } else {
      // The store refuses the next membership, because its port has been replaced.
      var old = log.newest().byName(LogicalSwitchPort.class, guest.name()).orElseThrow();
      var port =
          LogicalSwitchPort.newBuilder()
              .setName(old.getName())
              .setLogicalSwitch(old.getLogicalSwitch())
              .addAllPortGroups(old.getPortGroupsList())
              .addAllAddresses(old.getAddressesList());
      log.overtake(
          IgmpGroup.class,
          // An observation needs no check by the guards.
          Edit.observation(
              Edit.delete(LogicalSwitchPort.class, old.getName()),
              Edit.put(new UUID(8, random.nextLong()), port.build())));
    }
    group = "239.0.0." + random.nextInt(1, 4);
  }

  @Override
  public void heal() {
    log.overtake(IgmpGroup.class, Transaction.getDefaultInstance());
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
