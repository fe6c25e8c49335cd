package io.heddle.it.simulation;

import com.google.protobuf.Message;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Loop;
import io.heddle.v1.Acl;
import io.heddle.v1.BgpPeer;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.Guard;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.Operation;
import io.heddle.v1.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjLongConsumer;
import java.util.random.RandomGenerator;

/**
 * The clients of the cluster. They build a small network, and keep changing it at all members. Two
 * ACLs protect the port {@code db}; clients try to delete both at the same time, which a guard
 * forbids.
 */
final class Tenant {
  static final String SWITCH = "blue";
  static final String ROUTER = "r";
  static final List<UUID> PROTECTION = List.of(new UUID(7, 1), new UUID(7, 2));

  /** The floating IP 203.0.113.10, as BGP writes it. */
  static final String ANNOUNCED = "20cb00710a";

  private static final UUID DHCP = new UUID(7, 3);
  private static final int EXTRA_PORTS = 4;
  private static final Duration PAUSE = Duration.ofSeconds(4);
  private static final Duration RACE = Duration.ofMillis(50);

  private final SimulatedCluster cluster;
  private final ObjLongConsumer<SimulatedMember> committed;
  private final Loop thread;
  private final RandomGenerator random;

  /** The hosts of the VMs that come, move and go. */
  private final Map<Integer, SimulatedHost> plugged = new TreeMap<>();

  /** The commits without an answer, and the members that have them. */
  private final IdentityHashMap<CompletableFuture<Outcome>, SimulatedMember.Life> pending =
      new IdentityHashMap<>();

  /**
   * @param committed gets the member and the revision of each acknowledged commit
   */
  Tenant(SimulatedCluster cluster, ObjLongConsumer<SimulatedMember> committed) {
    var process = cluster.time().process();
    this.cluster = cluster;
    this.committed = committed;
    this.thread = process.loop("tenant");
    this.random = process.random();
  }

  /** The port of the VM that a host always has; hosts count from 0. */
  static String vm(int host) {
    return "vm" + host;
  }

  static String mac(int number) {
    return "0a:00:00:00:00:%02x".formatted(number);
  }

  /** Commits the network and starts the VMs. */
  CompletableFuture<Outcome> build(List<Operation> further) {
    var rows =
        new ArrayList<Message>(
            List.of(
                LogicalSwitch.newBuilder().setName(SWITCH).build(),
                LogicalSwitch.newBuilder().setName("outside").build(),
                LogicalSwitchPort.newBuilder()
                    .setName("uplink")
                    .setLogicalSwitch("outside")
                    .setType("localnet")
                    .addAddresses("unknown")
                    .putOptions("network_name", "phys")
                    .build(),
                LogicalRouter.newBuilder()
                    .setName(ROUTER)
                    .putOptions("dynamic-routing", "true")
                    .putOptions("dynamic-routing-redistribute", "nat")
                    .build()));
    rows.addAll(link(SWITCH, 201, "10.0.0.254/24"));
    rows.addAll(link("outside", 202, "198.51.100.1/24"));
    rows.add(
        GatewayChassis.newBuilder()
            .setName("gateway")
            .addRouterPorts("r-outside")
            .setChassisName(cluster.hosts().get(0).name())
            .build());
    rows.add(
        Nat.newBuilder()
            .addRouters(ROUTER)
            .setType("dnat_and_snat")
            .setExternalIp("203.0.113.10")
            .setLogicalIp("10.0.0.1")
            .build());
    for (int host = 0; host < cluster.hosts().size(); host++) {
      rows.add(port(vm(host), host + 1));
      cluster.hosts().get(host).plug(vm(host));
    }
    rows.add(port("db", 100));
    cluster.hosts().get(0).plug("db");
    rows.add(
        Guard.newBuilder()
            .setName("no-ssh")
            .setRule("never-reaches")
            .setFrom("port:" + vm(1))
            .setTo("port:db")
            .setMatch("tcp.dst == 22")
            .build());
    cluster
        .peers()
        .forEach(
            peer ->
                rows.add(
                    BgpPeer.newBuilder()
                        .setName(peer.name())
                        .setAddress(peer.address())
                        .setLocalAs(65_000)
                        .setPeerAs(SimulatedPeer.AS)
                        .build()));
    var leases =
        DhcpOptions.newBuilder()
            .setCidr("10.0.0.0/24")
            .putAllOptions(
                Map.of("server_id", "10.0.0.254", "server_mac", mac(201), "lease_time", "3600"));
    var edits = new ArrayList<>(List.of(Edit.put(DHCP, leases.build())));
    rows.forEach(row -> edits.add(Edit.put(row)));
    PROTECTION.forEach(acl -> edits.add(protection(acl)));
    edits.addAll(further);
    return commit(edits.toArray(Operation[]::new));
  }

  /** Changes the network from time to time, until {@link #stop}. */
  void work() {
    thread.after(
        Duration.ofNanos(random.nextLong(PAUSE.toNanos())),
        () -> {
          change();
          work();
        });
  }

  void stop() {
    thread.close();
  }

  /** Whether a running member still owes the answer to a commit. */
  boolean waits() {
    pending.keySet().removeIf(CompletableFuture::isDone);
    return pending.values().stream().anyMatch(life -> !life.scheduler.isDead());
  }

  private void change() {
    int number = 50 + random.nextInt(EXTRA_PORTS);
    switch (random.nextInt(6)) {
      case 0 -> PROTECTION.forEach(acl -> send(Edit.delete(Acl.class, acl)));
      case 1 -> send(PROTECTION.stream().map(Tenant::protection).toArray(Operation[]::new));
      case 2 -> {
        unplug(number);
        // The deletion races with the member that marks the port as down.
        thread.after(
            Duration.ofNanos(random.nextLong(RACE.toNanos())),
            () -> send(Edit.delete(LogicalSwitchPort.class, "extra" + number)));
      }
      default -> {
        send(Edit.put(port("extra" + number, number)));
        unplug(number);
        plugged.put(number, cluster.hosts().get(random.nextInt(cluster.hosts().size())));
        plugged.get(number).plug("extra" + number);
      }
    }
  }

  private void unplug(int number) {
    Optional.ofNullable(plugged.remove(number)).ifPresent(host -> host.unplug("extra" + number));
  }

  void send(Operation... edits) {
    var unused = commit(edits);
  }

  void submit(Transaction transaction) {
    var unused = commit(transaction);
  }

  private CompletableFuture<Outcome> commit(Operation... edits) {
    return commit(Edit.transaction(edits));
  }

  /** The future never completes if the member is lost. */
  private CompletableFuture<Outcome> commit(Transaction transaction) {
    var member = cluster.members().get(random.nextInt(cluster.members().size()));
    var outcome = new CompletableFuture<Outcome>();
    if (member.isReady()) {
      var life = member.life().orElseThrow();
      pending.put(outcome, life);
      life.scheduler.after(
          Duration.ZERO,
          () ->
              BackgroundTasks.whenComplete(
                  life.store().commit(transaction),
                  (result, failure) -> {
                    answered(member, result);
                    outcome.complete(result);
                  }));
    }
    return outcome;
  }

  private void answered(SimulatedMember member, Outcome result) {
    if (result instanceof Outcome.Committed done) {
      committed.accept(member, done.receipt().getRevision());
    } else if (result instanceof Outcome.Executed executed) {
      committed.accept(member, executed.revision());
    } else {
      var answer = result instanceof Outcome.Refused refused ? refused.reason() : "no outcome";
      cluster.story().tell("a client of " + member.name() + " gets " + answer);
    }
  }

  private static List<Message> link(String network, int number, String address) {
    return List.of(
        LogicalRouterPort.newBuilder()
            .setName("r-" + network)
            .setLogicalRouter(ROUTER)
            .setMac(mac(number))
            .addNetworks(address)
            .build(),
        LogicalSwitchPort.newBuilder()
            .setName(network + "-r")
            .setLogicalSwitch(network)
            .setType("router")
            .addAddresses("router")
            .putOptions("router-port", "r-" + network)
            .build());
  }

  private static LogicalSwitchPort port(String name, int number) {
    return LogicalSwitchPort.newBuilder()
        .setName(name)
        .setLogicalSwitch(SWITCH)
        .addAddresses(mac(number) + " 10.0.0." + number)
        .setDhcpv4Options(DHCP.toString())
        .build();
  }

  private static Operation protection(UUID acl) {
    var row =
        Acl.newBuilder()
            .addSwitches(SWITCH)
            .setDirection("to-lport")
            .setPriority(1_000 + PROTECTION.indexOf(acl))
            .setMatch("outport == \"db\" && tcp.dst == 22")
            .setAction("drop");
    return Edit.put(acl, row.build());
  }
}
