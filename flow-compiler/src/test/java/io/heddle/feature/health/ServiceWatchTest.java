package io.heddle.feature.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.IpPackets;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PacketInDispatcher;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.framework.punt.RoutedHost;
import io.heddle.framework.topology.Addressing;
import io.heddle.model.LocalMessenger;
import io.heddle.model.MemoryStore;
import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.migration.HostController;
import io.heddle.model.net.Address;
import io.heddle.model.problem.Problems;
import io.heddle.model.store.Edit;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Division;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerHealthCheck;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.LogicalSwitchPortHealthCheck;
import io.heddle.v1.LostHost;
import io.heddle.v1.NetworkFunction;
import io.heddle.v1.NetworkFunctionGroup;
import io.heddle.v1.PortBinding;
import io.heddle.v1.ServiceMonitor;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Uses a real store, a real clock, two members and a simulated VM. */
class ServiceWatchTest {
  private static final int MANY = 400;
  private static final int SYN = 2;
  private static final int RST = 4;
  private static final int ACK = 16;

  private enum Vm {
    ACCEPTS,
    /** Returns datagrams to their sender. */
    ECHOES,
    REFUSES,
    SILENT
  }

  private final VirtualTime time = new VirtualTime(1);
  private final Scheduler scheduler = time.process();

  /** Whether the switch returns packets to the controller. */
  private final AtomicBoolean connected = new AtomicBoolean(true);

  private final RoutedHost host = new RoutedHost();

  /** The chassis that sends the answers of the VM. */
  private final AtomicReference<UUID> reporter = new AtomicReference<>(host.chassis());

  private final MemoryStore store = host.store();
  private final AtomicReference<String> owner = new AtomicReference<>("a");
  private final AtomicReference<Vm> vm = new AtomicReference<>(Vm.ACCEPTS);
  private final AtomicInteger probes = new AtomicInteger();
  private final AtomicInteger lost = new AtomicInteger();
  private final AtomicInteger resets = new AtomicInteger();
  private final List<String> statuses = new CopyOnWriteArrayList<>();
  private final List<PacketInDispatcher> members = new ArrayList<>();
  private final Loop answering = scheduler.loop("back ends");

  ServiceWatchTest() {
    store.subscribe(
        (after, changes) ->
            changes.stream()
                .filter(change -> change.kind().type() == ServiceMonitor.class)
                .flatMap(change -> change.after().stream())
                .forEach(row -> statuses.add(row.as(ServiceMonitor.class).getStatus())));
    check("tcp");
    for (var name : List.of("a", "b")) {
      start(name);
    }
  }

  private void check(String protocol) {
    check(protocol, "10.0.0.2:8080", 1);
  }

  private void check(String protocol, String backends, int interval) {
    host.commit(
        Edit.put(
            LoadBalancer.newBuilder()
                .setName(protocol)
                .setProtocol(protocol)
                .putVips("203.0.113.80:80", backends)
                .putIpPortMappings("10.0.0.2", "vm:10.0.0.9")
                .build()));
    host.commit(
        Edit.put(
            LoadBalancerHealthCheck.newBuilder()
                .addLoadBalancers(protocol)
                .setVip("203.0.113.80:80")
                .putOptions("interval", "" + interval)
                .putOptions("timeout", "1")
                .build()));
  }

  private void start(String name) {
    var member =
        new PacketInDispatcher(
            new CheckedBackends().packetIns(),
            store,
            new Problems(),
            new LossyTunnels(),
            new LocalMessenger().of(name),
            snapshot -> Ownership.divided(name, 1, Map.of(owner.get(), 1)),
            scheduler);
    member.connected(host.chassis(), injection -> answering.execute(() -> answer(injection)));
    members.add(member);
  }

  @AfterEach
  void end() {
    members.forEach(PacketInDispatcher::close);
    answering.close();
  }

  /** Answers as the VM, like Linux. */
  private void answer(Injection injection) {
    if (!connected.get()) {
      lost.incrementAndGet();
      return;
    }
    if (injection.table().stage() == Stage.SWITCH_ADMISSION) {
      send(host.chassis(), injection.packet());
      return;
    }
    assertEquals(Stage.AFTER_LOOKUP, injection.table().stage());
    assertEquals(Flag.EXEMPT.bit(), injection.registers().get(Field.FLAGS));
    var packet = injection.packet();
    var frame = ByteBuffer.wrap(packet.bytes());
    int at = packet.headers().l4();
    boolean tcp = packet.headers().ipProto() == HeaderOffsets.TCP;
    if (packet.headers().ipProto() == HeaderOffsets.ICMP) {
      probes.incrementAndGet();
      if (vm.get() == Vm.ACCEPTS) {
        // The reply differs only in its type, 0.
        var reply = ByteBuffer.allocate(packet.length() - at).putInt(0);
        send(HeaderOffsets.ICMP, reply.putInt(frame.getInt(at + 4)).rewind());
      }
      return;
    }
    if (tcp && frame.get(at + 13) == RST) {
      resets.incrementAndGet();
      return;
    }
    probes.incrementAndGet();
    if (vm.get() == Vm.SILENT || (!tcp && vm.get() == Vm.ACCEPTS)) {
      return;
    }
    if (tcp) {
      var segment =
          ByteBuffer.allocate(HeaderOffsets.TCP_HEADER)
              .putShort(frame.getShort(at + 2))
              .putShort(frame.getShort(at))
              .putInt(7)
              .putInt(frame.getInt(at + 4) + 1)
              .put((byte) (HeaderOffsets.TCP_HEADER << 2))
              .put((byte) (vm.get() == Vm.ACCEPTS ? SYN | ACK : RST | ACK));
      send(HeaderOffsets.TCP, segment.rewind());
    } else if (vm.get() == Vm.ECHOES) {
      var datagram = ByteBuffer.allocate(packet.length() - at);
      datagram.putShort(frame.getShort(at + 2)).putShort(frame.getShort(at));
      send(HeaderOffsets.UDP, datagram.put(packet.bytes(), at + 4, datagram.remaining()).rewind());
    } else {
      int quoted = packet.length() - HeaderOffsets.ETHERNET;
      var error = ByteBuffer.allocate(8 + quoted).put((byte) 3).put((byte) 3);
      error.position(8).put(packet.bytes(), HeaderOffsets.ETHERNET, quoted);
      send(HeaderOffsets.ICMP, error.rewind());
    }
  }

  private void send(int protocol, ByteBuffer message) {
    var from = Address.ip(new byte[] {10, 0, 0, 2});
    var to = Address.ip(new byte[] {10, 0, 0, 9});
    send(
        reporter.get(),
        IpPackets.of(0x0a00_0000_0002L, Addressing.CONTROLLER_MAC, from, to, protocol, message));
  }

  private void send(UUID chassis, Packet packet) {
    // The key of port vm: the switch's second port.
    var registers = Map.of(Field.DATAPATH, Bits.of(RoutedHost.SWITCH), Field.INPORT, Bits.of(2));
    var punted = new PuntedPacket(new Action.Punt(Punt.SERVICE_CHECK), packet, registers);
    members.forEach(member -> member.punted(chassis, punted, injection -> {}));
  }

  private String status() {
    return store.snapshot().rows(ServiceMonitor.class).values().stream()
        .map(row -> row.as(ServiceMonitor.class).getStatus())
        .findFirst()
        .orElse("none");
  }

  @Test
  void backEndsOnOvnsHostsAreNotProbed() {
    time.eventually("a probe was sent", () -> probes.get() > 0);
    host.servedBy(HostController.OVN);
    int sent = probes.get();
    time.stays("at most one was under way", Duration.ofSeconds(3), () -> probes.get() <= sent + 1);

    host.servedBy(HostController.HEDDLE);
    time.eventually("probes are sent again", () -> probes.get() > sent + 1);
  }

  @Test
  void theRowHasTheStateOfTheService() {
    time.becomes("online", this::status);
    assertTrue(resets.get() > 0, "the connection stayed open");
    vm.set(Vm.SILENT);
    time.becomes("offline", this::status);
    vm.set(Vm.ACCEPTS);
    time.becomes("online", this::status);
    vm.set(Vm.REFUSES);
    time.becomes("offline", this::status);

    var check = store.snapshot().rows(LoadBalancerHealthCheck.class).keySet().iterator().next();
    host.commit(Edit.delete(LoadBalancerHealthCheck.class, check));
    time.becomes("none", this::status);
  }

  @Test
  void aBackendIsOfflineWhileItsHostIsLost() {
    time.becomes("online", this::status);
    connected.set(false);
    time.stays("it is online", Duration.ofMinutes(1), () -> status().equals("online"));
    var lost = new UUID(7, 7);
    host.commit(Edit.put(lost, LostHost.newBuilder().setChassis("" + host.chassis()).build()));
    time.becomes("offline", this::status);
    host.commit(Edit.delete(LostHost.class, lost));
    time.becomes("online", this::status);
  }

  @Test
  void aBackendThatGetsNoProbesLosesItsStatus() {
    vm.set(Vm.REFUSES);
    time.becomes("offline", this::status);
    var port = store.snapshot().rowByName(LogicalSwitchPort.class, "vm").orElseThrow().uuid();
    host.commit(
        Edit.update(port, LogicalSwitchPort.newBuilder().setType("external").build(), "type"));
    time.becomes("", this::status);
    long revision = store.snapshot().revision();
    time.runFor(Duration.ofMinutes(1));
    assertEquals(revision, store.snapshot().revision());
  }

  /** As in OVN. Octavia takes a member for healthy until its row changes. */
  @Test
  void theFirstResultIsAChangeOfTheRow() {
    vm.set(Vm.REFUSES);
    time.becomes("offline", this::status);
    assertEquals(List.of("", "offline"), statuses);
  }

  @Test
  void soIsAResultWhoseFirstCommitFails() {
    vm.set(Vm.REFUSES);
    store.available(false);
    time.runFor(Duration.ofMinutes(1));
    store.available(true);
    time.becomes("offline", this::status);
    assertEquals(List.of("", "offline"), statuses);
  }

  @Test
  void soIsThatOfABackEndWithoutAHost() {
    time.becomes("online", this::status);
    statuses.clear();
    host.commit(
        Edit.put(
            LoadBalancer.newBuilder()
                .setName("tcp")
                .putVips("203.0.113.80:80", "10.0.0.3:8080")
                .putIpPortMappings("10.0.0.3", "absent:10.0.0.9")
                .build()));
    time.becomes("offline", this::status);
    assertEquals(List.of("", "offline"), statuses);
  }

  @Test
  void answersFromAnotherChassisDoNotCount() {
    time.becomes("online", this::status);
    reporter.set(UUID.randomUUID());
    time.becomes("offline", this::status);
  }

  @Test
  void datagramsNeedNoAnswer() {
    time.becomes("online", this::status);
    host.commit(Edit.delete(LoadBalancer.class, "tcp"));
    check("udp");
    time.becomes("online", this::status);
    vm.set(Vm.REFUSES);
    time.becomes("offline", this::status);
    vm.set(Vm.SILENT);
    time.becomes("online", this::status);
    vm.set(Vm.REFUSES);
    time.becomes("offline", this::status);
    vm.set(Vm.ECHOES);
    time.becomes("online", this::status);
  }

  /** The status of a port's own check. */
  private String reported() {
    return store.snapshot().rows(LogicalSwitchPortHealthCheck.class).values().stream()
        .map(row -> row.as(LogicalSwitchPortHealthCheck.class).getStatus())
        .findFirst()
        .orElseThrow();
  }

  private void checkPort(String protocol, int port) {
    host.commit(
        Edit.put(
            LogicalSwitchPortHealthCheck.newBuilder()
                .addPorts("vm")
                .setProtocol(protocol)
                .setPort(port)
                .setSrcIp("10.0.0.9")
                .setAddress("10.0.0.2")
                .putOptions("interval", "1")
                .putOptions("timeout", "1")
                .build()));
  }

  @Test
  void pingsCheckAPort() {
    host.commit(Edit.delete(LoadBalancer.class, "tcp"));
    checkPort("icmp", 0);
    time.becomes("online", this::reported);
    vm.set(Vm.SILENT);
    time.becomes("offline", this::reported);
    vm.set(Vm.ACCEPTS);
    time.becomes("online", this::reported);
    assertEquals("online", status());
  }

  /** A load balancer has the same service as a back end. */
  @Test
  void aPortSharesTheCheckOfABackEnd() {
    time.becomes("online", this::status);
    checkPort("tcp", 8080);
    time.becomes("online", this::reported);
    vm.set(Vm.REFUSES);
    time.becomes("offline", this::reported);
    assertEquals(1, store.snapshot().rows(ServiceMonitor.class).size());
  }

  @Test
  void aChangeOfMembersChangesNoStatus() {
    time.becomes("online", this::status);
    statuses.clear();
    owner.set("b");
    host.commit(Edit.put(Division.newBuilder().putShares("b", 1).build()));
    assertSteady();
    members.remove(1).close();
    start("b");
    assertSteady();
    assertEquals(List.of(), statuses);
  }

  private void assertSteady() {
    int before = probes.get();
    time.eventually("the service is checked", () -> probes.get() > before + 2);
    assertEquals("online", status());
  }

  @Test
  void aFaultOfTheConnectionChangesNoStatus() {
    time.becomes("online", this::status);
    vm.set(Vm.SILENT);
    int before = lost.get();
    connected.set(false);
    time.eventually("probes and echoes are lost", () -> lost.get() > before + 4);
    assertEquals("online", status());
    connected.set(true);
    time.becomes("offline", this::status);
  }

  /** After a restart, the probes of all services do not come at once. */
  @Test
  void probesAreSpread() {
    host.commit(Edit.delete(LoadBalancer.class, "tcp"));
    var backends = IntStream.range(0, MANY).mapToObj(i -> "10.0.0.2:" + (1000 + i));
    check("tcp", backends.collect(Collectors.joining(",")), 4);
    time.eventually("all services are online", () -> online() == MANY);

    members.forEach(PacketInDispatcher::close);
    members.clear();
    int before = probes.get();
    long started = scheduler.nanos();
    start("a");
    time.eventually("a quarter is checked", () -> probes.get() > before + MANY / 4);
    long quarter = scheduler.nanos() - started;
    assertTrue(quarter > TimeUnit.MILLISECONDS.toNanos(500), quarter + " ns");
    time.eventually("all are checked", () -> probes.get() > before + MANY);
    assertEquals(MANY, online());
  }

  private long online() {
    return store.snapshot().rows(ServiceMonitor.class).values().stream()
        .filter(row -> row.as(ServiceMonitor.class).getStatus().equals("online"))
        .count();
  }

  @Test
  void aServiceWithoutAPortIsOffline() {
    time.becomes("online", this::status);
    UUID binding = store.snapshot().rows(PortBinding.class).keySet().iterator().next();
    host.commit(Edit.delete(PortBinding.class, binding));
    time.becomes("offline", this::status);
  }

  @Test
  void writesTheActiveFunctionAfterAnOutage() {
    var function = new UUID(9, 1);
    var group = new UUID(9, 2);
    time.runFor(Duration.ofSeconds(5));
    host.commit(
        Edit.put(
            function,
            NetworkFunction.newBuilder()
                .setName("f")
                .setId(1)
                .setInport("vm")
                .setOutport("vm")
                .build()),
        Edit.put(
            group,
            NetworkFunctionGroup.newBuilder()
                .setName("g")
                .setId(1)
                .setMode("vtap")
                .addNetworkFunction("f")
                .build()));
    store.available(false);
    time.runFor(Duration.ofSeconds(1));
    store.available(true);
    time.becomes(
        function.toString(),
        () ->
            store
                .snapshot()
                .get(NetworkFunctionGroup.class, group)
                .orElseThrow()
                .getNetworkFunctionActive());
  }
}
