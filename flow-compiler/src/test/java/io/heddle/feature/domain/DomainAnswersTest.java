package io.heddle.feature.domain;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.analysis.trace.LearnedState;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.analysis.trace.Tracer;
import io.heddle.compiler.Network;
import io.heddle.feature.Features;
import io.heddle.framework.packet.Datagram;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.Injector;
import io.heddle.framework.punt.PacketInDispatcher;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.MemoryStore;
import io.heddle.model.Rotation;
import io.heddle.model.SourceTree;
import io.heddle.model.Thorough;
import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.observation.RowNames;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Change;
import io.heddle.packets.TestScene;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Chassis;
import io.heddle.v1.ResolvedAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Answers pass the traced flows and the controller. Names match as in Kubernetes' NPEP-133. */
class DomainAnswersTest {
  private static final Path NETWORK =
      SourceTree.path("flow-compiler/src/test/resources/packets/domain-sets.packets");
  private static final String TRUSTED = "10.0.0.53";
  private static final String WEB = "10.0.0.80";
  private static final Duration MOMENT = Duration.ofMillis(20);

  private final MemoryStore store = new MemoryStore();
  private final TestScene scene = new TestScene(store, TestScene.Witness.NOBODY);
  private final VirtualTime time = new VirtualTime(1);
  private final Progress progress = new Progress();
  private final Problems problems = new Problems();
  private final List<Packet> received = new ArrayList<>();
  private LearnedState learned = LearnedState.NOTHING;
  private TracedNetwork flows;
  private PacketInDispatcher controller;
  private Ownership ownership = Ownership.sole("", 1);
  private UUID chassis;
  private UUID reporter;
  private int clientPort = 1_000;
  private int postponed;

  private final class Host implements Injector {
    @Override
    public void inject(Injection sent) {
      DomainAnswersTest.this.inject(sent);
    }

    @Override
    public Runnable postpone(PuntedPacket packet) {
      postponed++;
      return () -> postponed--;
    }
  }

  @BeforeEach
  void begin() throws IOException {
    Files.readAllLines(NETWORK).stream()
        .takeWhile(line -> !line.equals("problems"))
        .filter(line -> !line.startsWith("#"))
        .forEach(scene::perform);
    chassis = host("hv1");
    reporter = chassis;
    install();
    start();
  }

  @AfterEach
  void end() {
    controller.close();
  }

  @Test
  void anAnswerWaitsForItsFlows() throws IOException {
    for (var server : List.of(TRUSTED, "fd00::53")) {
      var web = server.replace("53", "80");
      var answer = answer("WWW.Example.org", web);
      ask(server, answer);
      time.runFor(Duration.ofSeconds(1));
      assertEquals(List.of(), received);
      assertFalse(reaches(web));

      install();
      assertArrayEquals(answer.toWire(), Datagram.of(received.remove(0)).orElseThrow().payload());
      assertTrue(reaches(web));
    }
    assertFalse(reaches("10.0.0.81"));
    long revision = store.snapshot().revision();
    ask(TRUSTED, answer("www.example.org", WEB));
    assertEquals(1, received.size());
    assertEquals(revision, store.snapshot().revision());
  }

  @Test
  void aWildcardMatchesWholeLabels() throws IOException {
    for (var name :
        List.of(
            "example.org",
            "myexample.org",
            "a.example.org.test",
            "a\\.example.org",
            "a.exact.test",
            "exact.test",
            "a.b.example.org")) {
      ask(TRUSTED, answer(name, WEB));
    }
    assertEquals(List.of("a.b.example.org " + WEB, "exact.test " + WEB), known());
    assertEquals(5, received.size());
  }

  @Test
  void forgedAnswersOpenNothing() throws IOException {
    var answer = answer("exact.test", WEB);
    fromServer(TRUSTED, "udp 53 > 7", answer.toWire());
    ask("10.0.0.54", answer);
    scene.perform("row DomainSet name=others domains=other.test servers=10.0.0.54 clients=g");
    install();
    ask("10.0.0.54", answer);
    reporter = host("hv2");
    ask(TRUSTED, answer);
    reporter = chassis;
    answer.getHeader().setRcode(Rcode.FORMERR);
    ask(TRUSTED, answer);

    assertEquals(List.of(), known());
    assertEquals(5, received.size());
  }

  @Test
  void onlyTheChainOfTheQuestionCounts() throws IOException {
    var answer = answer("exact.test");
    answer.addRecord(record("cdn.test", Type.A, WEB), Section.ANSWER);
    answer.addRecord(record("exact.test", Type.CNAME, "cdn.test."), Section.ANSWER);
    answer.addRecord(record("a.example.org", Type.A, "10.0.0.81"), Section.ANSWER);
    answer.addRecord(record("cdn.test", Type.A, "10.0.0.82"), Section.ADDITIONAL);
    ask(TRUSTED, answer);
    assertEquals(List.of("exact.test " + WEB), known());
  }

  /** RFC 1034 section 5.3.3: a resolver that has cached the alias asks only for its target. */
  @Test
  void theTargetOfAnAcceptedNameCountsWhileItsAliasLasts() throws IOException {
    var alias = answer("exact.test");
    alias.addRecord(
        new CNAMERecord(
            alias.getQuestion().getName(), DClass.IN, 3_600, Name.fromString("pop.cdn.test.")),
        Section.ANSWER);
    ask(TRUSTED, alias);
    assertEquals(1, received.size());
    controller.close();
    start();
    time.runFor(Duration.ofMinutes(59));
    ask(TRUSTED, answer("POP.cdn.test", WEB));
    ask(TRUSTED, answer("other.cdn.test", "10.0.0.81"));
    assertEquals(List.of("exact.test " + WEB), known());
    time.runFor(Duration.ofMinutes(3));
    ask(TRUSTED, answer("pop.cdn.test", WEB));
    assertEquals(List.of(), known());
  }

  /** CoreDNS's autopath answers so. */
  @Test
  void aChainCountsFromItsFirstAcceptedName() throws IOException {
    var answer = answer("exact.test.svc.test");
    answer.addRecord(record("exact.test.svc.test", Type.CNAME, "exact.test."), Section.ANSWER);
    answer.addRecord(record("exact.test", Type.A, WEB), Section.ANSWER);
    ask(TRUSTED, answer);
    ask(TRUSTED, answer("exact.test.svc.test", "10.0.0.81"));
    assertEquals(List.of("exact.test " + WEB), known());
  }

  @Test
  void anAddressEndsAfterItsLastTtlAndTheGrace() throws IOException {
    ask(TRUSTED, answer("exact.test", WEB));
    time.runFor(Duration.ofSeconds(80));
    ask(TRUSTED, answer("exact.test", WEB));
    assertEndsInNinetySeconds();

    ask(TRUSTED, answer("exact.test", WEB));
    controller.close();
    time.runFor(Duration.ofHours(1));
    start();
    assertEndsInNinetySeconds();
  }

  private void assertEndsInNinetySeconds() {
    time.runFor(Duration.ofSeconds(89));
    assertEquals(1, known().size());
    time.runFor(Duration.ofSeconds(3));
    assertEquals(List.of(), known());
  }

  @Test
  void withoutAMajorityOnlyAnswersWithNewAddressesAreLost() throws IOException {
    ask(TRUSTED, answer("exact.test", WEB));
    install();
    store.available(false);
    time.runFor(Duration.ofMinutes(5));
    ask(TRUSTED, answer("exact.test", WEB));
    ask(TRUSTED, answer("other.test", WEB));
    assertEquals(3, received.size());
    ask(TRUSTED, answer("exact.test", "10.0.0.81"));
    time.runFor(Duration.ofSeconds(10));
    assertEquals(3, received.size());
  }

  @Test
  void aDeputyStoresAddressesButDoesNotWait() throws IOException {
    progress.gone(chassis);
    ask(TRUSTED, answer("exact.test", WEB));
    assertEquals(1, received.size());
    assertEquals(List.of("exact.test " + WEB), known());
  }

  @Test
  void aDeputyWaitsUntilTheOwnerReportsNewAddresses() throws IOException {
    ownership = Ownership.divided("deputy", 1, Map.of("owner", 1));
    progress.divided(1, Set.of("owner"), Set.of(), Set.of());
    progress.reported("owner", new Progress.Report(1, store.snapshot().revision()));
    ask(TRUSTED, answer("exact.test", WEB));
    time.runFor(Duration.ofSeconds(1));
    assertEquals(0, received.size());
    progress.reported("owner", new Progress.Report(1, store.snapshot().revision()));
    time.runFor(MOMENT);
    assertEquals(1, received.size());

    progress.reported("owner", new Progress.Report(1, 0));
    time.runFor(DomainLimits.TAKEOVER);
    ask(TRUSTED, answer("exact.test", WEB));
    assertEquals(2, received.size());
  }

  @Test
  void otherMembersKeepAnAnswerWithOldAddressesUntilItIsDelivered() throws IOException {
    ask(TRUSTED, answer("exact.test", WEB));
    time.runFor(DomainLimits.TAKEOVER.plusSeconds(1));
    ask(TRUSTED, answer("exact.test", WEB));
    ask(TRUSTED, answer("exact.test", "10.0.0.81"));
    assertEquals(List.of(0, 1), List.of(received.size(), postponed));
    install();
    assertEquals(List.of(2, 0), List.of(received.size(), postponed));
  }

  @Test
  void unusualAddressesNeitherOpenNorBlockOthers() throws IOException {
    ask(
        TRUSTED,
        answer(
            "exact.test", "::ffff:10.0.0.81", "::", "0.0.0.0", "255.255.255.255", "ff02::1", WEB));
    install();
    assertEquals(1, received.size());
    assertTrue(reaches(WEB));
    assertFalse(reaches("10.0.0.81"));
  }

  @Test
  void aDamagedMessageDoesNotDisturbTheNextOne() throws IOException {
    var random = Rotation.random(1);
    var valid = framed(answer("exact.test", WEB));
    var question = answer("other.test").toWire();
    for (int i = 0; i < 20_000; i++) {
      var data = new byte[random.nextInt(4) * random.nextInt(12)];
      for (int at = 0; at < data.length; at++) {
        data[at] = (byte) random.nextInt(random.nextInt(4) == 0 ? 256 : 3);
      }
      // One record of any type, in any section, with any opcode.
      var message = ByteBuffer.allocate(2 + question.length + 11 + data.length);
      message
          .putChar((char) (message.capacity() - 2))
          .put(question)
          .put((byte) 0)
          .putChar((char) (i % 260))
          .putChar((char) DClass.IN)
          .putInt(30)
          .putChar((char) data.length)
          .put(data);
      message
          .put(4, (byte) (0x80 | random.nextInt(6) << 3))
          .put(9 + 2 * random.nextInt(3), (byte) 1);
      var stream = new AnswerStream(0);
      assertEquals(List.of(), stream.add(0, message.array()));
      assertEquals(1, stream.add(message.capacity(), valid).size());
    }
  }

  @Test
  void aStreamDoesNotKeepLargeAnswers() throws IOException {
    var many = IntStream.range(0, 300).mapToObj(i -> "fd00:1::" + i).toArray(String[]::new);
    var bytes = framed(answer("exact.test", many));
    var stream = new AnswerStream(0);
    assertEquals(many.length, stream.add(0, bytes).get(0).addresses().size());
    assertEquals(0, stream.add(0, bytes).size());
  }

  @Test
  @Thorough
  void aFullSetTakesNoFurtherAddress() throws IOException {
    var fifty = IntStream.range(0, 50).mapToObj(i -> "10.1.0." + i).toArray(String[]::new);
    for (int i = 0; i <= DomainLimits.ADDRESSES / fifty.length; i++) {
      ask(TRUSTED, answer(i + ".example.org", fifty));
    }
    time.runFor(Duration.ofSeconds(1));
    assertEquals(DomainLimits.ADDRESSES, known().size());
    assertTrue(problems.list().toString().contains("gets no others"));
  }

  @Test
  void segmentsCountInTheOrderOfTheirStream() throws IOException {
    var bytes = framed(answer("exact.test", WEB));
    int first = Integer.MAX_VALUE - 5;
    var stream = new AnswerStream(first);
    assertEquals(List.of(), stream.add(first + 20, Arrays.copyOfRange(bytes, 20, bytes.length)));
    assertEquals(List.of(), stream.add(first, Arrays.copyOf(bytes, 1)));
    for (int repeated = 0; repeated < 2; repeated++) {
      assertEquals(
          WEB, stream.add(first, Arrays.copyOf(bytes, 25)).get(0).addresses().get(0).value());
    }
  }

  @Test
  void aMessageInsideARecordOpensNothing() throws IOException {
    var inner = framed(answer("exact.test", WEB));
    var outer = answer("other.test");
    outer.addRecord(
        Record.newRecord(outer.getQuestion().getName(), Type.NULL, DClass.IN, 30, inner),
        Section.ANSWER);
    var bytes = framed(outer);
    int cut = bytes.length - inner.length;
    var stream = new AnswerStream(0);
    assertEquals(List.of(), stream.add(0, Arrays.copyOf(bytes, cut)));
    assertEquals(List.of(), stream.add(cut, inner));
    assertEquals(1, stream.add(bytes.length, inner).size());
  }

  private UUID host(String name) {
    return store.snapshot().index(Chassis.class, "name", name).iterator().next();
  }

  private void start() {
    controller =
        new PacketInDispatcher(
            new DomainAnswers().packetIns(),
            store,
            problems,
            new LossyTunnels(),
            MemberMessenger.NONE,
            snapshot -> ownership,
            progress,
            (one, other) -> true,
            time.process());
    controller.connected(chassis, this::inject);
  }

  private void install() {
    var network = new Network(Features.ALL);
    var snapshot = store.snapshot();
    network.update(
        snapshot,
        Schema.rows().kinds().stream()
            .flatMap(kind -> snapshot.rows(kind).values().stream())
            .map(row -> new Change(row.kind(), row.uuid(), Optional.empty(), Optional.of(row)))
            .toList());
    flows = TracedNetwork.of(snapshot, host -> network.plan(host).toList());
    progress.installed(chassis, snapshot.revision());
    time.runFor(MOMENT);
  }

  private void inject(Injection sent) {
    follow(Tracer.trace(flows, learned, chassis, sent.table(), sent.registers(), sent.packet()));
  }

  private void follow(Trace trace) {
    learned = trace.learned();
    trace.deliveries().forEach(delivery -> received.add(delivery.packet()));
    trace
        .handovers()
        .forEach(
            up ->
                controller.punted(
                    reporter, new PuntedPacket(up.why(), up.packet(), up.registers()), new Host()));
  }

  private boolean fromClient(String address, int port) {
    var source = address.contains(":") ? "ip6 fd00::1" : "ip 10.0.0.1";
    var text =
        "eth 0a:01 > 0a:%d %s > %s udp %d > %d"
            .formatted(port, source, address, ++clientPort, port);
    var trace = Tracer.trace(flows, learned, chassis, 1, Packet.parse(text));
    learned = trace.learned();
    return !trace.deliveries().isEmpty();
  }

  private void fromServer(String server, String ports, byte[] data) {
    var ends =
        server.contains(":") ? "ip6 " + server + " > fd00::1" : "ip " + server + " > 10.0.0.1";
    var text =
        "eth 0a:53 > 0a:01 %s %s data %s".formatted(ends, ports, HexFormat.of().formatHex(data));
    follow(Tracer.trace(flows, learned, chassis, 2, Packet.parse(text)));
    time.runFor(MOMENT);
  }

  private void ask(String server, Message answer) {
    assertTrue(fromClient(server, 53));
    fromServer(server, "udp 53 > " + clientPort, answer.toWire());
  }

  private boolean reaches(String address) {
    return fromClient(address, 80);
  }

  private List<String> known() {
    return store.snapshot().rows(ResolvedAddress.class).values().stream()
        .map(RowNames::name)
        .sorted()
        .toList();
  }

  private static Message answer(String name, String... addresses) throws IOException {
    var message =
        Message.newQuery(Record.newRecord(Name.fromString(name, Name.root), Type.ANY, DClass.IN));
    message.getHeader().setFlag(Flags.QR);
    for (var address : addresses) {
      message.addRecord(
          record(name, address.contains(":") ? Type.AAAA : Type.A, address), Section.ANSWER);
    }
    return message;
  }

  private static Record record(String name, int type, String value) throws IOException {
    return Record.fromString(
        Name.fromString(name, Name.root), type, DClass.IN, 30, value, Name.root);
  }

  private static byte[] framed(Message message) {
    var bytes = message.toWire();
    return ByteBuffer.allocate(bytes.length + 2).putShort((short) bytes.length).put(bytes).array();
  }
}
