package io.heddle.feature.ra;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.compiler.Tenants;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.ReservedPorts;
import io.heddle.framework.flow.Table;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.MemoryStore;
import io.heddle.model.Work;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The expected bytes were written by hand from RFC 4861, 4191 and 8106. */
class RouterAdvertisementTest {
  private static final byte[] HOST = {0x0a, 0, 0, 0, 0, 1};
  private static final byte[] ADDRESS = new Bits(0xfe80L << 48, 1).bytes(16);
  private static final int MESSAGE = 14 + 40;

  private final MemoryStore store = new MemoryStore();
  private final List<String> sent = new ArrayList<>();
  private final List<Injection> injections = new ArrayList<>();
  private int second;

  private static LogicalRouterPort port(Map<String, String> config) {
    return LogicalRouterPort.newBuilder()
        .setName("r-s")
        .setLogicalRouter("r")
        .setMac("0e:00:00:00:00:01")
        .addNetworks("fd00:1::1/64")
        .addNetworks("10.0.0.1/24")
        .putAllIpv6RaConfigs(config)
        .build();
  }

  private static RouterAdvertisement advertisement(LogicalRouterPort port) {
    return RouterAdvertisement.of(
            port,
            (field, why) -> {
              throw new AssertionError(field + " " + why);
            })
        .orElseThrow();
  }

  /** The ICMPv6 message without type, code and checksum. */
  private static String message(Packet packet) {
    return packet.hex().substring(2 * (MESSAGE + 4));
  }

  @Test
  void slaac() {
    var packet = advertisement(port(Map.of("address_mode", "slaac"))).to(HOST, ADDRESS);
    var hex = packet.hex();
    // To the host, from the link-local address that derives from the MAC address, with hop limit
    // 255.
    var header =
        "0a00000000010e000000000186dd6000000000383aff"
            + "fe800000000000000c0000fffe000001fe800000000000000000000000000001";
    assertEquals(header + "8600", hex.substring(0, 2 * MESSAGE + 4));
    assertEquals(packet, Packet.corrected(packet.bytes()));
    assertEquals(
        "4000ffff0000000000000000"
            + "01010e0000000001"
            + "030440c0ffffffffffffffff00000000fd000001000000000000000000000000",
        message(packet));
  }

  @Test
  void everything() {
    var config =
        Map.of(
            "address_mode", "dhcpv6_stateless",
            "default_lifetime", "0",
            "mtu", "9000",
            "router_preference", "LOW",
            "route_info", "HIGH-2001:db8::/33,MEDIUM-fd00::1",
            "rdnss", "fd00::53",
            "dnssl", "abc.example.");
    assertEquals(
        "404000000000000000000000"
            + "01010e0000000001"
            + "0501000000002328"
            + "030440c0ffffffffffffffff00000000fd000001000000000000000000000000"
            + "18022108ffffffff20010db800000000"
            + "18038000fffffffffd000000000000000000000000000001"
            + "19030000fffffffffd000000000000000000000000000053"
            + "1f030000ffffffff03616263076578616d706c6500000000",
        message(advertisement(port(config)).to(HOST, ADDRESS)));
  }

  private static RouterAdvertisement advertised(String... config) {
    var map = new HashMap<>(Map.of("address_mode", "slaac", "send_periodic", "True"));
    for (int i = 0; i < config.length; i += 2) {
      map.put(config[i], config[i + 1]);
    }
    return RouterAdvertisement.of(port(map), (field, why) -> {}).orElseThrow();
  }

  private static String interval(String longest, String shortest) {
    var interval = advertised("max_interval", longest, "min_interval", shortest).periodic();
    return interval.orElseThrow().shortest().toSeconds()
        + " to "
        + interval.orElseThrow().longest().toSeconds();
  }

  /** Invalid values have the same effect as in northd, whose tests expect these intervals. */
  @Test
  void invalidValuesAreReplaced() {
    assertEquals("225 to 300", interval("300", "600"));
    assertEquals("225 to 300", interval("300", "250"));
    assertEquals("3 to 4", interval("0", "0"));
    assertEquals("1350 to 1800", interval("3600", "2400"));
    assertEquals("200 to 600", interval("soon", ""));
    assertEquals("3 to 4", interval("-5", "-5"));
    assertEquals(OptionalInt.empty(), advertised("mtu", "0").mtu());
    assertEquals(OptionalInt.empty(), advertised("mtu", "1279").mtu());
    assertEquals(OptionalInt.empty(), advertised("mtu", "-1").mtu());
    assertEquals(OptionalInt.empty(), advertised("mtu", "large").mtu());
    assertEquals(OptionalInt.of(1280), advertised("mtu", "1280").mtu());
    assertEquals(OptionalInt.of(65_535), advertised("mtu", "99999").mtu());
    assertEquals(0xffff, advertised("default_lifetime", "99999").lifetime());
    assertEquals(
        RouterAdvertisement.Preference.MEDIUM,
        advertised("router_preference", "highest").preference());
    assertEquals(1, advertised("rdnss", "10.0.0.1,fd00::1").nameServers().size());
    assertEquals(List.of("b.example"), advertised("dnssl", "-a,b.example").searchList());
    assertEquals(1, advertised("route_info", "TOP-fd00::/48,x").routes().size());
    assertTrue(advertised("send_periodic", "often").periodic().isEmpty());
    var unknown = port(Map.of("address_mode", "auto"));
    var kept = RouterAdvertisement.of(unknown, (field, why) -> {}).orElseThrow();
    assertEquals(RouterAdvertisement.Mode.SLAAC, kept.mode());
  }

  /** OVN documents 0 as the default. */
  @Test
  void anMtuOf0IsValid() {
    assertTrue(advertisement(port(Map.of("address_mode", "slaac", "mtu", "0"))).mtu().isEmpty());
  }

  @Test
  void omitsOptionsThatAreTooLong() {
    var servers = new ArrayList<String>();
    for (int i = 0; i < 80; i++) {
      servers.add("fd00::" + i);
    }
    var config = Map.of("address_mode", "slaac", "rdnss", String.join(",", servers));
    var faults = new ArrayList<String>();
    var shorter = RouterAdvertisement.of(port(config), (f, why) -> faults.add(f + " " + why));
    assertEquals(List.of(), shorter.orElseThrow().nameServers());
    assertEquals(
        List.of(
            "ipv6_ra_configs is more than 1280 bytes; rdnss and dnssl are left out; shorten it"),
        faults);
  }

  private void commit(Operation... operations) {
    var outcome = store.commit(Edit.observation(List.of(operations))).join();
    assertTrue(outcome instanceof Outcome.Committed, outcome::toString);
  }

  private void network(Map<String, String> config) {
    commit(
        Edit.put(LogicalSwitch.newBuilder().setName("s").build()),
        Edit.put(LogicalRouter.newBuilder().setName("r").build()),
        Edit.put(port(config)),
        Edit.put(
            LogicalSwitchPort.newBuilder()
                .setName("s-r")
                .setLogicalSwitch("s")
                .setType("router")
                .putOptions("router-port", "r-s")
                .build()));
    for (int i = 1; i <= 3; i++) {
      commit(
          Edit.put(Chassis.newBuilder().setName("hv" + i).build()),
          Edit.put(LogicalSwitchPort.newBuilder().setName("p" + i).setLogicalSwitch("s").build()));
    }
    for (int i = 1; i <= 2; i++) {
      commit(
          Edit.put(
              PortBinding.newBuilder()
                  .setChassis("hv" + i)
                  .setLogicalPort("p" + i)
                  .setInterface("tap")
                  .setOfport(1)
                  .build()));
    }
  }

  private int datapath() {
    var row = store.snapshot().rows(LogicalSwitch.class).values().iterator().next();
    return row.as(LogicalSwitch.class).getTunnelKey();
  }

  private void inject(UUID chassis, Injection injection) {
    sent.add(store.snapshot().row(Chassis.class, chassis).orElseThrow().name());
    injections.add(injection);
  }

  /**
   * Advances the clock by an hour in steps of a second. Returns the seconds in which packets were
   * sent.
   */
  private List<Integer> anHour(PeriodicAdvertisements periodic) {
    var times = new ArrayList<Integer>();
    for (int end = second + 3_600; second < end; second++) {
      int before = sent.size();
      periodic.tick(TimeUnit.SECONDS.toNanos(second));
      if (sent.size() > before) {
        times.add(second);
      }
    }
    return times;
  }

  @Test
  void sendsPeriodicAdvertisementsOnTheChassisOfTheNetwork() {
    network(
        Map.of(
            "address_mode", "slaac",
            "send_periodic", "true",
            "max_interval", "200",
            "min_interval", "100"));
    try (var periodic =
        new PeriodicAdvertisements(store, new Problems(), this::inject, new Random(7))) {
      var times = anHour(periodic);
      assertTrue(times.get(2) <= 3 * 17, times::toString);
      var later = times.subList(2, times.size());
      var pauses = new ArrayList<Integer>();
      for (int i = 1; i < later.size(); i++) {
        pauses.add(later.get(i) - later.get(i - 1));
      }
      assertTrue(pauses.stream().allMatch(p -> p >= 99 && p <= 201), pauses::toString);
      assertTrue(pauses.stream().distinct().count() > 5, pauses::toString);
      assertEquals(List.of("hv1", "hv2"), sent.stream().distinct().sorted().toList());
      assertEquals(2 * times.size(), sent.size());
      var injection = injections.get(0);
      assertEquals(Table.DELIVER, injection.table());
      assertEquals(
          Map.of(Field.DATAPATH, Bits.of(datapath()), Field.OUTPORT, Bits.of(ReservedPorts.FLOOD)),
          injection.registers());
      assertTrue(injection.packet().hex().startsWith("333300000001"));

      commit(
          Edit.update(
              store.snapshot().rows(LogicalRouter.class).keySet().iterator().next(),
              LogicalRouter.newBuilder().setEnabled(false).build(),
              "enabled"));
      int before = injections.size();
      assertEquals(List.of(second), anHour(periodic), "it says that it speaks no more");
      assertEquals(2, injections.size() - before);
      var last = injections.get(before);
      assertEquals(injection.registers(), last.registers());
      assertEquals(Table.DELIVER, last.table());
      assertTrue(message(injection.packet()).startsWith("4000ffff"));
      assertTrue(message(last.packet()).startsWith("40000000"), message(last.packet()));
    }
  }

  @Test
  void sendsALastAdvertisementWhenARouterChangesOrEnds() {
    network(Map.of("address_mode", "slaac"));
    try (var periodic =
        new PeriodicAdvertisements(store, new Problems(), this::inject, new Random(7))) {
      assertEquals(List.of(), anHour(periodic));
      var port = store.snapshot().rows(LogicalRouterPort.class).keySet().iterator().next();
      var mac = LogicalRouterPort.newBuilder().setMac("0e:00:00:00:00:77").build();
      commit(Edit.update(port, mac, "mac"));
      assertEquals(1, anHour(periodic).size());
      assertEquals("0e0000000001", injections.get(0).packet().hex().substring(12, 24));
      commit(Edit.delete(LogicalSwitchPort.class, "s-r"));
      assertEquals(1, anHour(periodic).size());
      assertEquals("0e0000000077", injections.get(2).packet().hex().substring(12, 24));
    }
  }

  private static Operation end(String here, String there) {
    return Edit.put(
        LogicalSwitchPort.newBuilder()
            .setName(here)
            .setLogicalSwitch(here.substring(0, 1))
            .setType("switch")
            .setPeer(there)
            .build());
  }

  @Test
  void sendsAdvertisementsToLinkedSwitches() {
    network(Map.of("address_mode", "slaac", "send_periodic", "true"));
    commit(
        Edit.put(LogicalSwitch.newBuilder().setName("t").build()),
        Edit.put(LogicalSwitch.newBuilder().setName("u").build()),
        Edit.put(LogicalSwitchPort.newBuilder().setName("pt").setLogicalSwitch("t").build()),
        Edit.put(LogicalSwitchPort.newBuilder().setName("pu").setLogicalSwitch("u").build()),
        end("s-t", "t-s"),
        end("t-s", "s-t"),
        end("t-u", "nobody"),
        end("u-t", "t-u"));
    for (int i = 0; i < 2; i++) {
      var port = i == 0 ? "pt" : "pu";
      commit(
          Edit.put(
              PortBinding.newBuilder()
                  .setChassis("hv3")
                  .setLogicalPort(port)
                  .setInterface(port)
                  .setOfport(2 + i)
                  .build()));
    }
    try (var periodic =
        new PeriodicAdvertisements(store, new Problems(), this::inject, new Random(7))) {
      var times = anHour(periodic);
      assertEquals(List.of("hv1", "hv2", "hv3"), sent.stream().distinct().sorted().toList());
      assertEquals(3 * times.size(), sent.size());
      assertEquals(2, injections.stream().map(Injection::registers).distinct().count());
    }
  }

  /** Machines have no chassis that could send to them alone, and the router's MAC address one. */
  @Test
  void theGatewaySendsAdvertisementsToMachines() {
    network(Map.of("address_mode", "slaac", "send_periodic", "true"));
    var uplink = LogicalSwitchPort.newBuilder().setName("ln").setLogicalSwitch("s");
    commit(Edit.put(uplink.setType("localnet").build()));
    for (var chassis : List.of("hv3", "hv2")) {
      commit(
          Edit.put(
              PortBinding.newBuilder()
                  .setChassis(chassis)
                  .setLogicalPort("ln")
                  .setInterface("patch")
                  .setOfport(9)
                  .build()));
    }
    try (var periodic =
        new PeriodicAdvertisements(store, new Problems(), this::inject, new Random(7))) {
      anHour(periodic);
      assertEquals(List.of(), toNetwork());
      var router = LogicalRouter.newBuilder().setName("r");
      commit(Edit.put(router.putOptions("chassis", "hv3").build()));
      assertEquals(Collections.nCopies(anHour(periodic).size(), "hv3"), toNetwork());
      commit(Edit.put(router.clearOptions().build()));
      sent.clear();
      injections.clear();
      var machine = LogicalSwitchPort.newBuilder().setName("m").setLogicalSwitch("s");
      commit(Edit.put(machine.setType("external").build()));
      int times = anHour(periodic).size();
      assertEquals(Collections.nCopies(times, "hv2"), toNetwork());
      commit(Edit.delete(LogicalRouterPort.class, "r-s"));
      anHour(periodic);
      assertEquals(times + 1, toNetwork().size(), "the last one reaches machines, too");
    }
  }

  /** The chassis that sent into the physical network. */
  private List<String> toNetwork() {
    var row = store.snapshot().index(LogicalSwitchPort.class, "name", "ln").iterator().next();
    long uplink = store.snapshot().get(LogicalSwitchPort.class, row).orElseThrow().getTunnelKey();
    return IntStream.range(0, sent.size())
        .filter(i -> injections.get(i).registers().get(Field.OUTPORT).low() == uplink)
        .filter(i -> injections.get(i).table() == Table.LOCATE)
        .mapToObj(sent::get)
        .toList();
  }

  @Test
  void theFirstAdvertisementComesWithinTheLongestInterval() {
    network(
        Map.of(
            "address_mode",
            "slaac",
            "send_periodic",
            "true",
            "min_interval",
            "3",
            "max_interval",
            "4"));
    for (int seed = 0; seed < 10; seed++) {
      sent.clear();
      try (var periodic =
          new PeriodicAdvertisements(
              store, new Problems(), this::inject, new SplittableRandom(seed))) {
        periodic.tick(0);
        periodic.tick(Duration.ofSeconds(4).toNanos());
        assertFalse(sent.isEmpty());
      }
    }
  }

  @Test
  void aTickWithoutAdvertisementsCostsNothingPerRouter() {
    try (var few = ofRouters(2);
        var many = ofRouters(100)) {
      Work.assertLocal("a tick", n -> workOfTick(few), n -> workOfTick(many));
    }
  }

  private PeriodicAdvertisements ofRouters(int count) {
    var own = new MemoryStore();
    var rows = new ArrayList<>(Tenants.shared());
    for (int t = 0; t < count; t++) {
      rows.addAll(Tenants.router(t));
    }
    own.commit(Edit.transaction(rows)).join();
    var port =
        LogicalRouterPort.newBuilder()
            .addNetworks("2001:db8::1/64")
            .putAllIpv6RaConfigs(Map.of("address_mode", "slaac", "send_periodic", "true"))
            .build();
    var edits =
        own.snapshot().rows(LogicalRouterPort.class).values().stream()
            .filter(row -> row.name().startsWith("rs"))
            .map(row -> Edit.update(row.uuid(), port, "networks", "ipv6_ra_configs"));
    own.commit(Edit.transaction(edits.toList())).join();
    assertEquals(count, Advertisers.query().update(own.snapshot(), List.of()).size());
    return new PeriodicAdvertisements(own, new Problems(), this::inject, new Random(7));
  }

  private static long workOfTick(PeriodicAdvertisements periodic) {
    var work = new Work();
    work.run(() -> periodic.tick(0));
    return work.take();
  }

  @Test
  void sendsNoPeriodicAdvertisementsByDefault() {
    network(Map.of("address_mode", "slaac"));
    try (var periodic =
        new PeriodicAdvertisements(store, new Problems(), this::inject, new Random(7))) {
      assertEquals(List.of(), anHour(periodic));
    }
  }

  @Test
  void theIndexDoesNotDependOnTheStartTime() {
    var early = new RouterSolicitations(store, new Problems());
    network(Map.of("address_mode", "slaac"));
    var late = new RouterSolicitations(store, new Problems());
    assertEquals(1, early.in(datapath()).size());
    assertEquals(early.in(datapath()), late.in(datapath()));
    var link = store.snapshot().index(LogicalSwitchPort.class, "name", "s-r").iterator().next();
    commit(Edit.update(link, LogicalSwitchPort.newBuilder().setEnabled(false).build(), "enabled"));
    assertEquals(List.of(), early.in(datapath()));
    assertEquals(List.of(), late.in(datapath()));
  }

  @Test
  void repliesToTheSenderOfASolicitation() {
    network(Map.of("address_mode", "slaac"));
    var question =
        Packet.parse(
            "eth 0a:00:00:00:00:07 > 33:33:00:00:00:02 ip6 fe80::7 > ff02::2 hops 255"
                + " icmp type 133 data 00000000");
    var registers = Map.of(Field.DATAPATH, Bits.of(datapath()), Field.INPORT, Bits.of(5));
    var punted = new PuntedPacket(new Action.Punt(Punt.ROUTER_SOLICITATION), question, registers);
    try (var solicitations = new RouterSolicitations(store, new Problems())) {
      var answer = solicitations.replies(punted).get(0);
      assertEquals(Table.LOCATE, answer.table());
      assertEquals(
          Map.of(Field.DATAPATH, Bits.of(datapath()), Field.OUTPORT, Bits.of(5)),
          answer.registers());
      var bytes = answer.packet().bytes();
      assertEquals("0a0000000007", answer.packet().hex().substring(0, 12));
      assertEquals(
          Bits.of(new Bits(0xfe80L << 48, 7).bytes(16)),
          Bits.of(Arrays.copyOfRange(bytes, 14 + 24, 14 + 40)));

      var elsewhere = Map.of(Field.DATAPATH, Bits.of(datapath() + 1), Field.INPORT, Bits.of(5));
      assertEquals(
          List.of(), solicitations.replies(new PuntedPacket(punted.why(), question, elsewhere)));
    }
  }
}
