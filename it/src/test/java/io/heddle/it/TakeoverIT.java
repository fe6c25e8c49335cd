package io.heddle.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Vm;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.Division;
import io.heddle.v1.api.GetMembersResponse;
import io.heddle.v1.api.MemberStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The data plane is not affected by a change of a chassis' owner, nor by the loss of one, several
 * or all members. Members and hosts use TLS.
 */
class TakeoverIT {
  private static final Pattern ROLE = Pattern.compile(":([0-9]+)\"*,(master|slave)");
  private static final Duration PATIENCE = Duration.ofSeconds(120);
  private static final Duration PAUSE = Duration.ofMillis(10);
  private static final Duration HOUR = Duration.ofHours(1);

  /**
   * Shorter than the time for which Open vSwitch remembers the underlay's addresses while packets
   * flow.
   */
  private static final Duration LEAP = Duration.ofMinutes(5);

  @TempDir Path folder;
  private ThreeControllers cluster;
  private List<Host> hosts;
  private Vm vm;
  private Map<Host, Map<String, Double>> before;
  private long since;
  private int ports = 2;

  @Test
  @Timeout(900)
  void nothingThatHappensToMembersCostsAPacketOrAFlow() {
    try (var three = new ThreeControllers(folder)) {
      cluster = three;
      begin();
      try (var ping = vm.startPing(TwoHostsIT.ip(2), PAUSE)) {
        killed("leader", leader(members("m1")));
        killed("owner", owner("m1"));
        eachStopsAndStartsAgain();
        aMinorityIsCutOff();
        allAreGoneForAnHour();
        var result = ping.stop();
        assertTrue(result.lossless(), result::toString);
        System.out.println("ping: " + result);
      }
    }
  }

  private void begin() {
    cluster.start(ThreeControllers.NAMES);
    hosts = List.of(cluster.host("hv1", "192.0.2.1"), cluster.host("hv2", "192.0.2.2"));
    vm = vm(1);
    vm(2);
    cluster.northbound("m1").commit(TwoHostsIT.network(2));
    cluster.northbound("m2").awaitUp("p1", "p2");
    vm.awaitReaches(TwoHostsIT.ip(2), Duration.ofSeconds(120));
    for (var host : hosts) {
      Northbound.await(
          host.name() + " to find all members",
          PATIENCE,
          () -> host.vsctl("get-manager").lines().count() == 3);
    }
    awaitRoles("m1", 3);
    allMembersCountThePacketsOfAllHosts();
    before = hosts.stream().collect(Collectors.toMap(h -> h, RestartIT::durations));
    since = System.nanoTime();
    before.values().forEach(f -> assertTrue(f.size() > 15, "hardly any flows: " + f));
  }

  /**
   * The rule counts requests on the one host and replies on the other one. On a busy machine, a
   * late reply to an earlier request may be among them.
   */
  private void allMembersCountThePacketsOfAllHosts() {
    var rule =
        Acl.newBuilder()
            .addSwitches("blue")
            .setName("pings")
            .setDirection("to-lport")
            .setMatch("icmp4")
            .setAction("allow-stateless")
            .build();
    cluster.northbound("m1").install(Edit.put(rule));
    assertTrue(vm.pingAnswered(TwoHostsIT.ip(2), 20, PAUSE).lossless());
    for (var member : ThreeControllers.NAMES) {
      Northbound.await(
          member + " to know all packets",
          PATIENCE,
          () -> {
            var counters = cluster.northbound(member).counters();
            return counters.getSilentChassisCount() == 0 && counters.getRows(0).getPackets() >= 40;
          });
    }
    var uuid = cluster.northbound("m1").counters().getRows(0).getRow().getUuid();
    cluster.northbound("m1").install(Edit.delete(Acl.class, UUID.fromString(uuid)));
  }

  private Vm vm(int number) {
    return cluster.lab.vm(
        "vm" + number,
        hosts.get(number - 1),
        "p" + number,
        TwoHostsIT.mac(number),
        TwoHostsIT.ip(number) + "/24");
  }

  /** The remaining members take over at once, and the killed one rejoins. */
  private void killed(String what, String dying) {
    var asked = another(dying);
    cluster.member(dying).kill();
    long died = System.nanoTime();
    change(asked);
    System.out.printf(
        "%s %s killed: a change is installed everywhere after %d ms%n",
        what, dying, (System.nanoTime() - died) / 1_000_000);
    awaitRoles(asked, 2);
    cluster.member(dying).start();
    awaitAll(asked);
  }

  /** Restarts the members one by one, as an upgrade does. */
  private void eachStopsAndStartsAgain() {
    for (var member : ThreeControllers.NAMES) {
      var asked = another(member);
      cluster.member(member).stop();
      long stopped = System.nanoTime();
      change(asked);
      System.out.printf(
          "%s stopped: a change is installed everywhere %d ms later%n",
          member, (System.nanoTime() - stopped) / 1_000_000);
      cluster.member(member).start();
      awaitAll(asked);
    }
    awaitLastMove("m1");
    awaitRoles("m1", 3);
  }

  /** Cuts one member off from the others but not from the hosts, of which it owns one. */
  private void aMinorityIsCutOff() {
    var alone = owner("m1");
    var asked = another(alone);
    long began = cluster.northbound(asked).status().getRevision();
    var divisions = new ArrayList<>(again(() -> cluster.northbound(asked).rows(Division.class)));
    cluster.cutOff(alone);
    Northbound.await(
        "the others to take over",
        PATIENCE,
        () -> live(members(asked)) == 2 && !shares(asked).containsKey(alone));
    Northbound.await(
        alone + " to know that it is alone", PATIENCE, () -> live(members(alone)) == 1);
    long lonely = members(alone).getTerm();
    change(asked);
    awaitRoles(asked, 3);
    var refused =
        assertThrows(
            StatusRuntimeException.class,
            () -> cluster.northbound(alone).commit(TwoHostsIT.port("q", TwoHostsIT.mac(99))));
    assertEquals(Code.UNAVAILABLE, refused.getStatus().getCode());
    assertEquals(lonely, members(alone).getTerm(), "who is cut off stands for no election");
    long led = members(asked).getTerm();
    cluster.mend(alone);
    awaitAll(alone);
    awaitLastMove(alone);
    awaitRoles(alone, 3);
    // A busy machine may cause one election, but terms must not keep rising while a member is away.
    long term = members(alone).getTerm();
    assertTrue(term <= led + 1, () -> alone + " has come back in term " + term + ", not " + led);
    divisions.addAll(cluster.northbound(asked).since(began, Division.class));
    hosts.forEach(host -> assertLeftAndTakenBackOnce(alone, host, divisions));
  }

  /**
   * Each division has an epoch, in which the owner claims the host and all other members release
   * it.
   */
  private static void assertLeftAndTakenBackOnce(
      String member, Host host, List<Division> divisions) {
    var owned = divisions.stream().map(division -> owns(member, host, division)).toList();
    long changes =
        IntStream.range(1, owned.size())
            .filter(i -> !owned.get(i).equals(owned.get(i - 1)))
            .count();
    assertTrue(changes <= 2, () -> host.name() + " is passed to and fro: " + divisions);
  }

  private static boolean owns(String member, Host host, Division division) {
    var owner = Ownership.divided("", 0, division).owner(host.name());
    return owner.equals(Optional.of(member));
  }

  /**
   * First kills the two members that do not own the first host: its owner, then alone, stays its
   * master.
   */
  private void allAreGoneForAnHour() {
    var last = owner("m1");
    ThreeControllers.NAMES.stream()
        .filter(m -> !m.equals(last))
        .forEach(m -> cluster.member(m).kill());
    for (int i = 0; i < 6; i++) {
      pause(Duration.ofSeconds(1));
      assertEquals("master", roles(hosts.get(0)).get(last));
    }
    cluster.member(last).kill();
    assertStayed(Duration.ZERO);
    for (var passed = Duration.ZERO; passed.compareTo(HOUR) < 0; passed = passed.plus(LEAP)) {
      hosts.forEach(host -> host.appctl("time/warp", "" + LEAP.toMillis()));
      pause(PAUSE.multipliedBy(20));
    }
    // The VM's neighbour entries would have aged as well.
    vm.run("ip", "neigh", "flush", "dev", "eth0");
    pause(PAUSE.multipliedBy(50));
    assertStayed(HOUR);
    cluster.start(ThreeControllers.NAMES);
    // No member remembers which hosts were connected, and none may be back yet.
    change("m2");
    awaitAll("m1");
    awaitRoles("m1", 3);
    assertStayed(HOUR);
  }

  private void assertStayed(Duration more) {
    double elapsed = (System.nanoTime() - since) / 1e9 + more.toSeconds();
    before.forEach((host, flows) -> RestartIT.assertStayed(host, flows, elapsed));
  }

  /**
   * Adds a port, and asserts that both hosts have its flows as soon as they are reported as
   * installed.
   */
  private void change(String asked) {
    ports++;
    var fewest = before.values().stream().mapToInt(Map::size).min().orElseThrow();
    var port = TwoHostsIT.port("q" + ports, TwoHostsIT.mac(ports));
    // Repeating the commit is harmless.
    var receipt = again(() -> cluster.northbound(asked).commit(port));
    cluster.northbound(asked).awaitInstalled(receipt);
    for (var host : hosts) {
      int flows = RestartIT.durations(host).size();
      assertTrue(flows >= fewest + ports - 2, () -> host.name() + " has only " + flows);
    }
  }

  private GetMembersResponse members(String asked) {
    return cluster.northbound(asked).members();
  }

  private static long live(GetMembersResponse seen) {
    return seen.getMembersList().stream().filter(m -> m.getLive() && m.getVotes()).count();
  }

  private static String leader(GetMembersResponse seen) {
    return seen.getMembersList().stream()
        .filter(MemberStatus::getLeads)
        .map(MemberStatus::getName)
        .findFirst()
        .orElse("");
  }

  private static String another(String member) {
    return ThreeControllers.NAMES.stream().filter(m -> !m.equals(member)).findFirst().orElseThrow();
  }

  private void awaitAll(String asked) {
    Northbound.await(
        "all members to be there",
        PATIENCE,
        () -> live(members(asked)) == 3 && !leader(members(asked)).isEmpty());
  }

  /** So few hosts end at the members that the hash names. */
  private void awaitLastMove(String asked) {
    Northbound.await(
        "all members to have their hosts",
        PATIENCE,
        () -> {
          var hash = Ownership.divided("", 0, shares(asked));
          return hash.shares().size() == 3
              && hosts.stream()
                  .allMatch(
                      host -> hash.owner(host.name()).orElseThrow().equals(owner(asked, host)));
        });
  }

  private Map<String, Integer> shares(String asked) {
    return division(asked).getSharesMap();
  }

  private Division division(String asked) {
    return again(() -> cluster.northbound(asked).rows(Division.class)).stream()
        .findFirst()
        .orElse(Division.getDefaultInstance());
  }

  /** Retries as clients do, which need not know about elections. */
  private static <T> T again(Supplier<T> call) {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      try {
        return call.get();
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() != Code.UNAVAILABLE || System.nanoTime() > end) {
          throw e;
        }
        pause(PAUSE.multipliedBy(5));
      }
    }
  }

  private String owner(String asked) {
    return owner(asked, hosts.get(0));
  }

  private String owner(String asked, Host host) {
    return Ownership.divided("", 0, division(asked)).owner(host.name()).orElse("");
  }

  /**
   * The role of each member according to the host's bridge, which updates it every five seconds.
   */
  private Map<String, String> roles(Host host) {
    var roles = new TreeMap<String, String>();
    host.vsctl("--format=csv", "--no-headings", "--columns=target,role", "list", "controller")
        .lines()
        .map(ROLE::matcher)
        .filter(found -> found.find())
        .forEach(f -> roles.put(cluster.ofOpenflow(Integer.parseInt(f.group(1))), f.group(2)));
    return roles;
  }

  private void awaitRoles(String asked, int live) {
    for (var host : hosts) {
      Northbound.await(
          host.name() + " to obey its owner alone",
          PATIENCE,
          () -> {
            var roles = roles(host);
            var owner = owner(asked, host);
            return roles.size() == live
                && roles.entrySet().stream()
                    .allMatch(r -> r.getValue().equals("master") == r.getKey().equals(owner));
          });
    }
  }

  private static void pause(Duration time) {
    try {
      TimeUnit.MILLISECONDS.sleep(time.toMillis());
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
