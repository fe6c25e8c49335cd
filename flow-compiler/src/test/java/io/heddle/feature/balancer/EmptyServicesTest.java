package io.heddle.feature.balancer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.MemoryStore;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.ControllerEvent;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Operation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class EmptyServicesTest {
  private static final UUID HOST = new UUID(1, 1);
  private static final UUID WEB = new UUID(1, 2);
  private static final UUID ANY = new UUID(1, 3);
  private static final UUID OWN = new UUID(2, 1);
  private static final UUID OTHER = new UUID(2, 2);
  private static final String TO_WEB =
      "eth 0a:01 > 0a:02 ip 192.0.2.1 > 203.0.113.80 tcp 4000 > 80";

  private final MemoryStore store = new MemoryStore();
  private final EmptyServices reports = new EmptyServices(store);

  private void commit(Operation... operations) {
    var outcome = store.commit(Edit.observation(operations)).join();
    assertInstanceOf(Outcome.Committed.class, outcome, outcome::toString);
  }

  private void fill() {
    commit(
        Edit.put(HOST, Chassis.newBuilder().setName("hv1").build()),
        Edit.put(
            WEB,
            LoadBalancer.newBuilder()
                .putVips("203.0.113.80:80", "")
                .putVips("[2001:db8::80]:80", "")
                .build()),
        Edit.put(
            ANY, LoadBalancer.newBuilder().setProtocol("udp").putVips("203.0.113.81", "").build()));
    commit(
        Edit.put(
            OWN,
            LogicalSwitch.newBuilder()
                .setName("own")
                .addLoadBalancer(WEB.toString())
                .addLoadBalancer(ANY.toString())
                .build()),
        Edit.put(OTHER, LogicalSwitch.newBuilder().setName("other").build()));
  }

  private void punt(UUID loadBalancer, String packet) {
    punt(OWN, loadBalancer, packet);
  }

  private void punt(UUID logicalSwitch, UUID loadBalancer, String packet) {
    int key = store.snapshot().get(LogicalSwitch.class, logicalSwitch).orElseThrow().getTunnelKey();
    var registers = Map.of(Field.DATAPATH, Bits.of(key));
    var why = (Action.Punt) EmptyServices.report(loadBalancer, Optional.empty());
    reports.punted(HOST, new PuntedPacket(why, Packet.parse(packet), registers), back -> {});
  }

  private List<String> events() {
    return store.snapshot().rows(ControllerEvent.class).values().stream()
        .map(row -> row.as(ControllerEvent.class))
        .map(event -> event.getVip() + " " + event.getProtocol() + " " + event.getLoadBalancer())
        .sorted()
        .toList();
  }

  @Test
  void reportsEachServiceOnceUntilTheReportIsDeleted() {
    fill();
    punt(WEB, TO_WEB);
    punt(WEB, TO_WEB);
    assertEquals(List.of("203.0.113.80:80 tcp " + WEB), events());
    punt(WEB, "eth 0a:01 > 0a:02 ip6 2001:db8::1 > 2001:db8::80 tcp 4000 > 80");
    punt(ANY, "eth 0a:01 > 0a:02 ip 192.0.2.1 > 203.0.113.81 icmp echo");
    assertEquals(
        List.of(
            "203.0.113.80:80 tcp " + WEB,
            "203.0.113.81 udp " + ANY,
            "[2001:db8::80]:80 tcp " + WEB),
        events());

    var first = store.snapshot().rows(ControllerEvent.class).keySet();
    first.forEach(uuid -> commit(Edit.delete(ControllerEvent.class, uuid)));
    punt(WEB, TO_WEB);
    assertEquals(List.of("203.0.113.80:80 tcp " + WEB), events());
  }

  @Test
  void ignoresPacketsForOtherServices() {
    fill();
    punt(WEB, "eth 0a:01 > 0a:02 ip 192.0.2.1 > 203.0.113.80 tcp 4000 > 81");
    punt(new UUID(7, 7), TO_WEB);
    punt(OTHER, WEB, TO_WEB);
    assertEquals(List.of(), events());
  }
}
