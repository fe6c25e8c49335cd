package io.heddle.feature.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.Tracer;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.Datagram;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.MemoryStore;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.packets.TestScene;
import io.heddle.runtime.VirtualTime;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
  private final Problems problems = new Problems();
  private final DnsReplies controller = new DnsReplies(store, problems, time.process());
  private final List<Punt> reasons = new ArrayList<>();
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
    return query(from, 40_000, to, name);
  }

  private static Packet query(String from, int port, String to, String name) throws IOException {
    var question = Record.newRecord(Name.fromString(name, Name.root), Type.A, DClass.IN);
    return new Datagram(
            VM,
            RESOLVER,
            InetAddress.getByName(from).getAddress(),
            InetAddress.getByName(to).getAddress(),
            port,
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
      reasons.add(handover.why().reason());
      var punted = new PuntedPacket(handover.why(), handover.packet(), handover.registers());
      var replies = new ArrayList<Injection>();
      controller.punted(chassis(), punted, replies::add);
      for (var sent : replies) {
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

  /** Gives the controller queries for another name, evenly within some seconds. */
  private void flood(
      int perSecond, int seconds, IntFunction<String> address, IntUnaryOperator port, String to)
      throws IOException {
    var sample = query(address.apply(0), port.applyAsInt(0), to, "example.org");
    var handover = Tracer.trace(scene.fabric(), learned, chassis(), 1, sample).handovers().get(0);
    for (int i = 0; i < perSecond * seconds; i++) {
      var query = query(address.apply(i), port.applyAsInt(i), to, "example.org");
      controller.punted(
          chassis(),
          new PuntedPacket(handover.why(), query, handover.registers()),
          sent -> learned = sent.stage() == Stage.PRESENCE ? follow(sent).learned() : learned);
      time.runFor(Duration.ofSeconds(1).dividedBy(perSecond));
    }
  }

  /**
   * Who gets the result of a query for Heddle's name: the VM an answer, or the resolver the query.
   */
  private String served(String from, int port, String to) throws IOException {
    return ask(query(from, port, to, "vm-a.example.org")).stream()
        .map(text -> text.substring(0, text.indexOf(':')))
        .collect(Collectors.joining(" "));
  }

  private void assertReported(String queries) {
    assertEquals(List.of("vm"), problems.list().stream().map(Problem::name).toList());
    var message = problems.list().get(0).message();
    assertTrue(message.contains("so " + queries + " go straight to the DNS server"), message);
  }

  @Test
  void aPortBelowTheRateOfItsMeterKeepsTheNames() throws IOException {
    learned = follow(ControllerHeartbeat.EARLY).learned();
    flood(850, 3, i -> "10.0.0.1", i -> 40_000, "10.0.0.2");
    assertEquals("vm", served("10.0.0.1", 40_000, "10.0.0.2"));
    assertEquals(List.of(), problems.list());
  }

  @ParameterizedTest
  @CsvSource({"10.0.0.1, 10.0.0.2", "fd00::1, fd00::2"})
  void otherSocketsOfAFloodingPortKeepTheNames(String from, String to) throws IOException {
    learned = follow(ControllerHeartbeat.EARLY).learned();
    flood(1_000, 2, i -> from, i -> 40_000 + i % 4, to);
    assertEquals("vm", served(from, 50_000, to));
    reasons.clear();
    assertEquals("resolver", served(from, 40_003, to));
    assertEquals(List.of(), reasons);
    assertReported("those of the busiest sockets of " + from);
  }

  /** They may be other VMs, behind the port of a router. */
  @ParameterizedTest
  @CsvSource({"10.0.0.1, 10.0.0.7, 10.0.0.2", "fd00::1, fd00::7, fd00::2"})
  void otherAddressesOfAFloodingPortKeepTheNames(String from, String other, String to)
      throws IOException {
    learned = follow(ControllerHeartbeat.EARLY).learned();
    flood(1_000, 2, i -> i % 5 == 0 ? other : from, i -> 1_024 + i, to);
    assertEquals("vm", served(other, 50_000, to));
    assertEquals("resolver", served(from, 50_000, to));
    assertReported("those from " + from);
  }

  /** The switch's meter would drop the queries of so many clients. */
  @Test
  void allQueriesOfAPortWithManyBusyClientsReachTheResolver() throws IOException {
    learned = follow(ControllerHeartbeat.EARLY).learned();
    flood(1_000, 2, i -> "10.0.1." + i % 200, i -> 40_000, "10.0.0.2");
    assertEquals("resolver", served("10.0.0.1", 50_000, "10.0.0.2"));
    assertEquals(
        List.of("resolver: example.org. []"), ask(query("10.0.0.1", "10.0.0.2", "example.org")));
    assertReported("all of them");
    time.runFor(DnsLimits.BYPASS);
    assertEquals(List.of(), problems.list());
  }

  /** The tracer's flows do not expire, so the test removes the flow of the first seconds. */
  @Test
  void copiesRenewABypassOnlyWhileTheFloodLasts() throws IOException {
    learned = follow(ControllerHeartbeat.EARLY).learned();
    flood(1_000, 2, i -> "10.0.0.1", i -> 40_000, "10.0.0.2");
    var entries = learned.of(chassis());
    learned = LearnedState.NOTHING;
    entries.stream()
        .filter(entry -> entry.key().priority() != 4)
        .forEach(entry -> learned = learned.with(chassis(), entry));
    time.runFor(DnsLimits.UNCOUNTED);
    var other = query("10.0.0.1", "10.0.0.2", "example.org");
    flood(600, 2, i -> "10.0.0.1", i -> 40_000, "10.0.0.2");
    reasons.clear();
    assertEquals(List.of("resolver: example.org. []"), ask(other));
    assertEquals(List.of(Punt.DNS_BYPASS), reasons);

    flood(1_000, 3, i -> "10.0.0.1", i -> 40_000, "10.0.0.2");
    reasons.clear();
    assertEquals(List.of("resolver: example.org. []"), ask(other));
    assertEquals(List.of(), reasons);
    assertReported("those of the busiest sockets of 10.0.0.1");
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
