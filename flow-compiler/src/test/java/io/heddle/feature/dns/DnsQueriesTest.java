package io.heddle.feature.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.Tracer;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.packet.Datagram;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.MemoryStore;
import io.heddle.packets.TestScene;
import io.heddle.runtime.VirtualTime;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** The queries of a VM pass its switch and, while the switch hears it, the controller. */
class DnsQueriesTest {
  private static final byte[] VM = {0x0a, 0, 0, 0, 0, 1};
  private static final byte[] RESOLVER = {0x0a, 0, 0, 0, 0, 2};

  private final MemoryStore store = new MemoryStore();
  private final TestScene scene = new TestScene(store, TestScene.Witness.NOBODY);
  private final VirtualTime time = new VirtualTime(1);
  private final DnsReplies controller = new DnsReplies(store, time.process());
  private LearnedState learned = LearnedState.NOTHING;

  @BeforeEach
  void begin() {
    List.of(
            "host hv1 geneve 192.0.2.1",
            "row Dns records.vm-a.example.org=10.0.0.1 external_ids.id=names",
            "row LogicalSwitch name=s dns_records=external_ids.id=names",
            "port vm on s at hv1 addresses \"0a:01 10.0.0.1 fd00::1\"",
            "port resolver on s at hv1 addresses \"0a:02 10.0.0.2 fd00::2\"")
        .forEach(scene::perform);
  }

  @AfterEach
  void end() {
    controller.close();
  }

  private UUID chassis() {
    return scene.network().chassis().iterator().next();
  }

  private static Packet query(String from, String to, String name) throws IOException {
    var question = Record.newRecord(Name.fromString(name, Name.root), Type.A, DClass.IN);
    return new Datagram(
            VM,
            RESOLVER,
            InetAddress.getByName(from).getAddress(),
            InetAddress.getByName(to).getAddress(),
            40_000,
            53,
            Message.newQuery(question).toWire())
        .packet();
  }

  private Trace follow(Injection sent) {
    return Tracer.trace(
        scene.fabric(), learned, chassis(), sent.table(), sent.registers(), sent.packet());
  }

  /** Returns the packets that the query causes. */
  private List<Trace.Delivery> deliveries(Packet query) {
    var first = Tracer.trace(scene.fabric(), learned, chassis(), 1, query);
    learned = first.learned();
    var deliveries = new ArrayList<>(first.deliveries());
    for (var handover : first.handovers()) {
      assertEquals(Punt.DNS, handover.why().reason());
      var punted = new PuntedPacket(handover.why(), handover.packet(), handover.registers());
      for (var sent : controller.replies(punted)) {
        var trace = follow(sent);
        learned = trace.learned();
        deliveries.addAll(trace.deliveries());
      }
    }
    return deliveries;
  }

  /** Returns them as "PORT: NAME ANSWERS". */
  private List<String> ask(Packet query) throws IOException {
    var texts = new ArrayList<String>();
    for (var delivery : deliveries(query)) {
      var message = new Message(Datagram.of(delivery.packet()).orElseThrow().payload());
      var answers = message.getSection(Section.ANSWER).stream().map(Record::rdataToString).toList();
      texts.add(delivery.to().name() + ": " + message.getQuestion().getName() + " " + answers);
    }
    return texts;
  }

  @Test
  void onlyOtherNamesReachTheResolver() throws IOException {
    var known = query("10.0.0.1", "10.0.0.2", "VM-a.example.org");
    assertEquals(List.of("resolver: VM-a.example.org. []"), ask(known));
    learned = follow(ControllerHeartbeat.EARLY).learned();
    assertEquals(List.of("vm: VM-a.example.org. [10.0.0.1]"), ask(known));
    assertEquals(
        List.of("vm: vm-a.example.org. [10.0.0.1]"),
        ask(query("fd00::1", "fd00::2", "vm-a.example.org")));
    assertEquals(
        List.of("resolver: example.org. []"), ask(query("fd00::1", "fd00::2", "example.org")));
  }

  /** The VM has asked a service, and its switch has chosen the resolver behind it. */
  @Test
  void answersComeFromTheServiceThatWasAsked() throws IOException {
    scene.perform("row LoadBalancer name=dns protocol=udp vips.203.0.113.53:53=10.0.0.2:53");
    scene.perform("set LogicalSwitch s load_balancer=dns");
    learned = follow(ControllerHeartbeat.EARLY).learned();
    var texts = new ArrayList<String>();
    for (var delivery : deliveries(query("10.0.0.1", "203.0.113.53", "vm-a.example.org"))) {
      var from = Datagram.of(delivery.packet()).orElseThrow().from();
      texts.add(delivery.to().name() + " from " + InetAddress.getByAddress(from).getHostAddress());
    }
    assertEquals(List.of("vm from 203.0.113.53"), texts);
  }

  /** Behind such a port is a resolver, whose queries the switch's meter would drop. */
  @Test
  void allQueriesOfABusyPortReachTheResolver() throws IOException {
    learned = follow(ControllerHeartbeat.EARLY).learned();
    var other = query("10.0.0.1", "10.0.0.2", "example.org");
    var known = query("10.0.0.1", "10.0.0.2", "vm-a.example.org");
    for (int i = 1; i < DnsLimits.OTHER_NAMES; i++) {
      ask(other);
    }
    time.runFor(DnsLimits.INTERVAL);
    ask(other);
    assertEquals(List.of("vm: vm-a.example.org. [10.0.0.1]"), ask(known));
    for (int i = 1; i < DnsLimits.OTHER_NAMES; i++) {
      assertEquals(List.of("resolver: example.org. []"), ask(other));
    }
    assertEquals(List.of("resolver: vm-a.example.org. []"), ask(known));
    assertEquals(List.of("resolver: example.org. []"), ask(other));
  }

  @Test
  void whileTheHeartbeatIsLateQueriesReachBoth() throws IOException {
    var late =
        follow(ControllerHeartbeat.EARLY).learned().of(chassis()).stream()
            .filter(entry -> entry.key().priority() == 1)
            .findFirst()
            .orElseThrow();
    learned = LearnedState.NOTHING.with(chassis(), late);
    assertEquals(
        List.of("resolver: example.org. []"), ask(query("10.0.0.1", "10.0.0.2", "example.org")));
    learned = LearnedState.NOTHING.with(chassis(), late);
    var known = query("10.0.0.1", "10.0.0.2", "vm-a.example.org");
    assertEquals(
        List.of("resolver: vm-a.example.org. []", "vm: vm-a.example.org. [10.0.0.1]"), ask(known));
    for (int second = 0; second < 3; second++) {
      time.runFor(Duration.ofSeconds(1));
      ask(known);
    }
    assertEquals(List.of("vm: vm-a.example.org. [10.0.0.1]"), ask(known));
  }
}
