package io.heddle.framework.punt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.Packet;
import io.heddle.model.MemoryStore;
import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.problem.Problems;
import io.heddle.runtime.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class PacketInDispatcherTest {
  private static final String PACKET = "eth 0a:01 > 0a:02 ip 10.0.0.1 > 10.0.0.2 icmp echo";

  private final RoutedHost host = new RoutedHost();
  private final List<String> calls = new ArrayList<>();

  /** Records its calls. */
  private final class Recorder implements PacketInHandler {
    private final String name;
    private final PacketInServices services;

    Recorder(String name, PacketInServices services) {
      this.name = name;
      this.services = services;
      calls.add(name + " starts");
    }

    @Override
    public void punted(UUID chassis, PuntedPacket packet, Injector back) {
      calls.add(name + " handles " + packet.why().reason());
    }

    @Override
    public void connected(UUID chassis, Injector back) {
      calls.add(name + " connected, reaches it: " + services.switches().reaches(chassis));
      if (name.equals("faulty")) {
        throw new IllegalStateException("a fault of the test");
      }
    }

    @Override
    public void disconnected(UUID chassis, Injector back) {
      calls.add(name + " disconnected, reaches it: " + services.switches().reaches(chassis));
    }

    @Override
    public void close() {
      calls.add(name + " stops");
    }
  }

  private PacketIns recorder(String name, Punt... reasons) {
    return PacketIns.handled(Set.of(reasons), services -> new Recorder(name, services));
  }

  private PacketInDispatcher dispatcher(PacketIns... registered) {
    return new PacketInDispatcher(
        List.of(registered),
        new MemoryStore(),
        new Problems(),
        new LossyTunnels(),
        MemberMessenger.NONE,
        snapshot -> Ownership.sole("m1", 1),
        Scheduler.system());
  }

  private List<String> calls() {
    var before = List.copyOf(calls);
    calls.clear();
    return before;
  }

  @Test
  void packetsGoToTheHandlerOfTheirReason() {
    try (var dispatcher =
        dispatcher(recorder("a", Punt.BFD, Punt.TCP_RESET), recorder("b", Punt.TUNNEL_PROBE))) {
      assertEquals(List.of("a starts", "b starts"), calls());
      for (var reason : List.of(Punt.TUNNEL_PROBE, Punt.BFD, Punt.RESOLVE_IPV4, Punt.TCP_RESET)) {
        host.punt(dispatcher, reason, PACKET, Map.of(), injection -> {});
      }
      assertEquals(
          List.of("b handles TUNNEL_PROBE", "a handles BFD", "a handles TCP_RESET"), calls());
    }
    assertEquals(List.of("b stops", "a stops"), calls());
  }

  @Test
  void allHandlersAreNotifiedOfSwitchesDespiteFailures() {
    var sent = new ArrayList<Injection>();
    Injector first = injection -> {};
    Injector second = sent::add;
    var chassis = host.chassis();
    var switches = new ArrayList<ConnectedSwitches>();
    var sender =
        PacketIns.sent(
            services -> {
              switches.add(services.switches());
              return new Recorder("sender", services);
            });
    try (var dispatcher = dispatcher(sender, recorder("faulty", Punt.BFD))) {
      calls();
      dispatcher.connected(chassis, first);
      assertEquals(
          List.of("faulty connected, reaches it: true", "sender connected, reaches it: true"),
          calls());
      // The same switch connects again before its old connection ends.
      dispatcher.connected(chassis, second);
      calls();
      dispatcher.disconnected(chassis, first);
      assertEquals(
          List.of("faulty disconnected, reaches it: true", "sender disconnected, reaches it: true"),
          calls());
      var injection = new Injection(Packet.parse(PACKET), Map.of(), Stage.LOOKUP);
      switches.get(0).inject(chassis, injection);
      assertEquals(List.of(injection), sent);
      dispatcher.disconnected(chassis, second);
      switches.get(0).inject(chassis, injection);
      assertEquals(1, sent.size());
    }
  }

  @Test
  void aReasonHasOneHandler() {
    var fault =
        assertThrows(
            IllegalArgumentException.class,
            () -> dispatcher(recorder("a", Punt.BFD), recorder("b", Punt.BFD)));
    assertEquals("two handlers are registered for BFD", fault.getMessage());
    assertEquals(List.of("a starts", "b starts", "b stops", "a stops"), calls());
  }
}
