package io.heddle.ovsdb;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static io.heddle.model.Eventually.stays;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.FreePort;
import io.heddle.model.MemoryStore;
import io.heddle.model.cluster.Generation;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.progress.Progress;
import io.heddle.model.store.Edit;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Chassis;
import io.heddle.v1.Controller;
import io.heddle.v1.Division;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * One host and three members. The host needs the address of only one member to find the others, and
 * only the chassis' owner configures it.
 */
class HostTakeoverTest {
  private final MemoryStore store = new MemoryStore();
  private final Map<String, ControllerSide> members = new TreeMap<>();
  private final List<String> openflow =
      Stream.generate(() -> "tcp:127.0.0.1:" + FreePort.next()).limit(3).sorted().toList();
  private final OvsHost hv1 = OvsHost.start("hv1");

  @BeforeEach
  void start() {
    int number = 0;
    for (var name : List.of("m1", "m2", "m3")) {
      var member =
          new ControllerSide(
              ControllerSide.loopback().withTiming(ControllerSide.QUICK),
              store,
              snapshot -> Ownership.of(snapshot, name, false));
      members.put(name, member);
      Generation.begin(
          store,
          Controller.newBuilder()
              .setName(name)
              .setOpenflow(openflow.get(number++))
              .setOvsdb("tcp:127.0.0.1:" + member.port())
              .build(),
          Scheduler.system());
    }
  }

  @AfterEach
  void close() {
    hv1.close();
    members.values().forEach(ControllerSide::close);
  }

  /** Makes this member the owner of the chassis. */
  private void divide(String owner) {
    divide(
        Division.newBuilder()
            .putShares(owner, 1 + (int) (store.snapshot().revision() % 100))
            .build());
  }

  private void divide(Division row) {
    var current = store.snapshot().rows(Division.class).keySet().stream().findFirst();
    store.commit(Edit.observation(current.map(u -> Edit.put(u, row)).orElse(Edit.put(row)))).join();
  }

  private List<String> managers() {
    return hv1.vsctl("get-manager").lines().sorted().toList();
  }

  private List<String> targets() {
    return members.values().stream().map(m -> "tcp:127.0.0.1:" + m.port()).sorted().toList();
  }

  /** Waits until the host has the addresses of all members. */
  private void awaitTold() {
    becomes(targets(), this::managers);
    becomes(openflow, () -> hv1.controllers("br-int").stream().sorted().toList());
  }

  private void awaitOwner(String owner) {
    members.forEach(
        (name, member) -> {
          var wanted = name.equals(owner) ? OvsdbHost.State.CONNECTED : OvsdbHost.State.STANDBY;
          becomes(
              List.of(wanted),
              () -> member.southbound().hosts().stream().map(OvsdbHost::state).toList());
        });
  }

  @Test
  void oneManagerIsEnoughToFindAllMembers() {
    divide("m3");
    hv1.vsctl("--no-wait", "init");
    hv1.join(members.get("m1").port(), "geneve", "192.0.2.1");
    awaitTold();
    awaitOwner("m3");
    stays("nobody writes more", Duration.ofSeconds(2), () -> hv1.log().size() <= 5);
    members.values().forEach(m -> becomes(List.of(), m.problems::list));
  }

  @Test
  void onlyTheOwnerReadsAReconnectingHostUntilItIsInSync() {
    divide("m1");
    hv1.join(members.get("m1").port(), "geneve", "192.0.2.1");
    awaitTold();
    awaitOwner("m1");
    members.values().forEach(ControllerSide::stop);
    hv1.databaseCommand("vlog/set", "jsonrpc:file:dbg");
    hv1.plug("tap1", "p1");
    members.values().forEach(ControllerSide::start);
    awaitOwner("m1");
    becomes(List.of("p1 tap1"), () -> members.get("m1").bindings("hv1"));
    var others = List.of(members.get("m2").progress, members.get("m3").progress);
    others.forEach(progress -> eventually("it waits for the owner", () -> progress.waiting() > 0));
    assertEquals(1, hv1.fullReads());

    for (var progress : others) {
      progress.divided(1, Set.of("m1"), Set.of(), Set.of());
      progress.compiled(Long.MAX_VALUE);
      progress.reported("m1", new Progress.Report(1, Long.MAX_VALUE));
    }
    becomes(3L, hv1::fullReads);

    divide("m2");
    awaitOwner("m2");
    hv1.plug("tap2", "p2");
    becomes(List.of("p1 tap1", "p2 tap2"), () -> members.get("m2").bindings("hv1"));
    assertEquals(3, hv1.fullReads(), "a takeover reads nothing");
  }

  /** Otherwise a member that is quick enough undoes {@code ovs-vsctl del-manager}. */
  @Test
  void aRemovedManagerReturnsOnlyIfTheConnectionOutlastsAPause() {
    divide("m1");
    hv1.join(members.get("m1").port(), "geneve", "192.0.2.1");
    eventually("the others are added", () -> managers().size() == 3);
    var target = "target=\"tcp:127.0.0.1:" + members.get("m3").port() + "\"";
    var row = hv1.vsctl("--bare", "--columns=_uuid", "find", "Manager", target).strip();
    long before = System.nanoTime();
    hv1.vsctl("--no-wait", "remove", "Open_vSwitch", ".", "manager_options", row);
    eventually("it returns", () -> managers().size() == 3);
    assertTrue(System.nanoTime() - before >= ManagerRemovals.PAUSE.toNanos());
  }

  @Test
  void removesOnlyManagersOfFormerMembers() {
    divide("m1");
    hv1.join(members.get("m1").port(), "geneve", "192.0.2.1");
    var foreign = "tcp:127.0.0.1:1";
    var all = Stream.concat(targets().stream(), Stream.of(foreign)).sorted().toList();
    eventually("the others are added", () -> managers().size() == 3);
    var present = managers();
    hv1.vsctl(
        Stream.of(
                Stream.of("--", "--id=@m", "create", "Manager", "target=\"" + foreign + "\""),
                Stream.of("--", "add", "Open_vSwitch", ".", "manager_options", "@m"))
            .flatMap(s -> s)
            .skip(1)
            .toArray(String[]::new));
    stays("it is left alone", Duration.ofSeconds(1), () -> managers().size() == 4);
    assertEquals(all, managers());
    assertTrue(present.size() == 3);

    var gone = "tcp:127.0.0.1:" + members.get("m3").port();
    store.commit(Edit.observation(Edit.delete(Controller.class, "m3"))).join();
    becomes(all.stream().filter(t -> !t.equals(gone)).toList(), this::managers);
    becomes(openflow.subList(0, 2), () -> hv1.controllers("br-int").stream().sorted().toList());
  }

  @Test
  void theNewOwnerContinuesWithoutRewritingRows() {
    divide("m1");
    hv1.join(members.get("m2").port(), "geneve", "192.0.2.1");
    awaitOwner("m1");
    awaitTold();
    hv1.plug("tap1", "p1");
    becomes(List.of("p1 tap1"), () -> members.get("m1").bindings("hv1"));
    var binding = members.get("m1").bindingRows("hv1").get(0);
    var chassis = members.get("m1").chassisRow("hv1").orElseThrow();
    int written = hv1.log().size();

    members.remove("m1").close();
    hv1.plug("tap2", "p2");
    divide("m2");
    becomes(List.of("p1 tap1", "p2 tap2"), () -> members.get("m2").bindings("hv1"));
    awaitOwner("m2");
    assertTrue(members.get("m2").bindingRows("hv1").contains(binding), "it is as old as before");
    assertEquals(Optional.of(chassis), members.get("m2").chassisRow("hv1"));
    assertEquals(written, hv1.log().size());

    divide("m3");
    awaitOwner("m3");
    members.get("m3").commit(Edit.put(Chassis.newBuilder().setName("hv2").build()));
    store
        .commit(
            Edit.observation(
                Edit.put(
                    io.heddle.v1.Encap.newBuilder()
                        .setChassis("hv2")
                        .setType("geneve")
                        .setIp("192.0.2.2")
                        .build())))
        .join();
    becomes(
        Optional.of(1),
        () -> members.get("m3").southbound().connected("hv1").map(OvsdbHost::tunnels));
    assertEquals(Optional.empty(), members.get("m2").southbound().connected("hv1"));
  }

  /** The old and the new chassis have different owners. */
  @Test
  void aHostWithAnotherSystemIdReplacesTheChassisOfAnotherMember() {
    var shares = Map.of("m1", 1, "m2", 1, "m3", 1);
    divide(Division.newBuilder().putAllShares(shares).build());
    var owners = Ownership.divided("m1", 1, shares);
    hv1.join(members.get("m1").port(), "geneve", "192.0.2.1");
    awaitTold();
    var encaps = List.of("geneve 192.0.2.1 {csum=true, tunnel_ports=shared}");
    becomes(encaps, () -> members.get("m1").encaps("hv1"));
    var next =
        Stream.iterate(0, i -> i + 1)
            .map(i -> "renamed" + i)
            .filter(name -> !owners.owner(name).equals(owners.owner("hv1")))
            .findFirst()
            .orElseThrow();
    hv1.vsctl("set", "Open_vSwitch", ".", "external_ids:system-id=" + next);
    becomes(encaps, () -> members.get("m1").encaps(next));
    assertEquals(Optional.empty(), members.get("m1").chassis("hv1"));
  }
}
