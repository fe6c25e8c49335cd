package io.heddle.it.simulation;

import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.Packet;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerHealthCheck;
import io.heddle.v1.ServiceMonitor;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** The back ends of a load balancer open and close their port, and move. */
final class HealthWorkload implements Workload {
  private static final int SYN = 2;
  private static final int RST = 4;
  private static final int ACK = 16;

  private final List<Guest> guests;
  private final Set<Guest> closed = new HashSet<>();

  HealthWorkload(List<Guest> guests) {
    this.guests = guests;
    guests.forEach(guest -> guest.receive(Field.TCP_DST, 80, probe -> answer(guest, probe)));
  }

  private void answer(Guest guest, Packet probe) {
    var in = ByteBuffer.wrap(probe.bytes()).position(probe.headers().l4()).slice();
    if (in.get(13) == SYN) {
      var out = ByteBuffer.allocate(20).putShort((short) 80).putShort(in.getShort(0)).putInt(0);
      out.putInt(in.getInt(4) + 1)
          .put((byte) 0x50)
          .put((byte) (ACK | (closed.contains(guest) ? RST : SYN)));
      guest.punt(Punt.SERVICE_CHECK, guest.packet(Guest.ip("10.1.0.253"), HeaderOffsets.TCP, out));
    }
  }

  @Override
  public void change(RandomGenerator random) {
    var guest = guests.get(random.nextInt(guests.size()));
    if (random.nextBoolean()) {
      guest.move(random);
    } else if (!closed.remove(guest)) {
      closed.add(guest);
    }
  }

  @Override
  public List<String> lacking(Snapshot rows) {
    var backends =
        rows.rows(LoadBalancerHealthCheck.class).isEmpty()
            ? ""
            : rows.byName(LoadBalancer.class, "checked")
                .orElseThrow()
                .getVipsOrThrow("10.1.0.80:80");
    return Workload.expect(
        "the monitors",
        guests.stream()
            .filter(guest -> backends.contains(guest.ip().toString()))
            .collect(
                Collectors.toMap(
                    Guest::name, guest -> closed.contains(guest) ? "offline" : "online")),
        rows.values(ServiceMonitor.class)
            .collect(Collectors.toMap(ServiceMonitor::getLogicalPort, ServiceMonitor::getStatus)));
  }
}
