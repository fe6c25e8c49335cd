package io.heddle.it.compare;

import com.google.gson.Gson;
import com.google.gson.reflect.TypeToken;
import io.heddle.it.LabMember;
import io.heddle.it.Northbound;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Lab;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.state.Configuration;
import io.heddle.model.state.Difference;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.packets.Edits;
import io.heddle.v1.Chassis;
import io.heddle.v1.Transaction;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A controller, three hosts and their physical networks, which run one random network after the
 * other. The machines are those of the program {@code it/lab/guests}.
 */
final class GuestLab implements AutoCloseable {
  /** The VM that tags its frames. A bridge does that for it, because kernels may lack VLANs. */
  static final String TAGGING = "tagging";

  static final String TAGGING_HOST = "hv2";

  /** The physical network that has the VLANs of all tenants. */
  private static final String VLANS = "vlans";

  private static final List<String> PHYSICAL = List.of("pub0", "pub1", VLANS);
  private static final String MAC_MAPPINGS = "ovn-chassis-mac-mappings";
  private static final Pattern MAPPING = Pattern.compile("set Chassis (\\S+) \\S+?=(\\S+)");

  /** Commands about facts, which real hosts report themselves. VMs stay on their hosts. */
  private static final Pattern FACT = Pattern.compile("(host|bind|move|set Chassis) .*");

  private static final Duration PATIENCE = Duration.ofSeconds(120);

  final LabMember controller;
  private final Northbound northbound;
  private final Lab lab;
  private final Map<String, Host> hosts = new LinkedHashMap<>();
  private final Gson json = new Gson();
  private final Process machines;
  private final Writer orders;
  private final BufferedReader answers;
  private List<Guest> guests = List.of();

  GuestLab(Path data) throws Exception {
    var ports = LabMember.Ports.free();
    controller = new LabMember(data, ports);
    northbound = new Northbound(ports.grpc());
    lab = Lab.up(ports.ovsdb());
    for (var name : Draft.HOSTS) {
      hosts.put(name, lab.host(name, "192.0.2." + (hosts.size() + 1)));
    }
    PHYSICAL.forEach(this::connect);
    vsctl(
        TAGGING_HOST,
        "add-br br-tags -- set Bridge br-tags datapath_type=netdev"
            + " -- add-port br-tags to-int -- set Interface to-int type=patch options:peer=to-tags"
            + " -- add-port br-int to-tags -- set Interface to-tags type=patch options:peer=to-int"
            + " external_ids:iface-id="
            + TAGGING);
    var line = new ArrayList<>(lab.seat("guests").prefix());
    line.add(lab.program("guests"));
    machines = new ProcessBuilder(line).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    orders = machines.outputWriter(StandardCharsets.UTF_8);
    answers = machines.inputReader(StandardCharsets.UTF_8);
  }

  /**
   * The bridge of the first host is the physical switch, with a cable to each other host. A tunnel
   * would use up one of the recirculations that the userspace datapath allows a packet.
   */
  private void connect(String network) {
    var mappings =
        PHYSICAL.stream().map(one -> one + ":br-" + one).collect(Collectors.joining(","));
    var bridge = "br-" + network;
    for (var host : Draft.HOSTS) {
      vsctl(
          host,
          "add-br %1$s -- set Bridge %1$s datapath_type=netdev -- set Open_vSwitch . external_ids:ovn-bridge-mappings=\"%2$s\""
              .formatted(bridge, mappings));
    }
    var first = Draft.HOSTS.get(0);
    for (var other : Draft.HOSTS.subList(1, hosts.size())) {
      var cable = network + "-" + other;
      var namespace = lab.environment().get("LAB_PREFIX") + "-" + other;
      hosts
          .get(first)
          .run(
              "ip", "link", "add", cable, "type", "veth", "peer", "name", cable, "netns",
              namespace);
      for (var host : List.of(first, other)) {
        hosts.get(host).run("ip", "link", "set", cable, "addrgenmode", "none");
        hosts.get(host).run("ip", "link", "set", cable, "arp", "off", "up");
        vsctl(host, "add-port " + bridge + " " + cable);
      }
    }
  }

  private void vsctl(String host, String words) {
    hosts.get(host).vsctl(words.strip().split(" "));
  }

  /** At the same time, because each switch waits for Linux when its interfaces change. */
  private void vsctlOnAll(UnaryOperator<String> words) {
    hosts.keySet().stream()
        .map(host -> CompletableFuture.runAsync(() -> vsctl(host, words.apply(host))))
        .toList()
        .forEach(CompletableFuture::join);
  }

  /** Replaces the network and its machines. */
  void build(GuestTrial trial) throws IOException {
    northbound.deleteNetworks();
    vsctlOnAll(host -> unplugging(host) + mappings(host, trial));
    guests = trial.guests();
    Northbound.await(
        "the hosts", PATIENCE, () -> snapshot().rows(Chassis.class).size() == hosts.size());
    // In one commit, because each one costs all hosts an update.
    var empty = snapshot();
    var rows =
        Configuration.changes(Difference.between(empty, preview(empty, trial.rows()))).stream()
            .map(added -> Edit.put(added.uuid(), added.after().orElseThrow().value()));
    commit(Edit.transaction(rows.toList()));
    var wanted =
        guests.stream()
            .map(one -> Map.of("name", one.name(), "host", one.host(), "mac", one.machine().mac()));
    ask(Map.of("create", wanted.toList()), new TypeToken<Object>() {});
    vsctlOnAll(host -> "init" + on(host).map(GuestLab::plugging).collect(Collectors.joining()));
    northbound.awaitUp(
        guests.stream().filter(one -> !one.isOutside()).map(Guest::name).toArray(String[]::new));
    northbound.awaitInstalled();
  }

  private Stream<Guest> on(String host) {
    return guests.stream().filter(guest -> guest.host().equals(host));
  }

  private String unplugging(String host) {
    return on(host)
        .map(guest -> "-- del-port g-" + guest.name() + " ")
        .collect(Collectors.joining());
  }

  private static String plugging(Guest guest) {
    return guest.isOutside() || guest.vlan() != 0
        ? " -- add-port br-%s g-%s tag=%d"
            .formatted(
                guest.isOutside() ? guest.logicalSwitch() : "tags", guest.name(), guest.vlan())
        : " -- add-port br-int g-%1$s -- set Interface g-%1$s external_ids:iface-id=%1$s"
            .formatted(guest.name());
  }

  private static String mappings(String host, GuestTrial trial) {
    var mappings = new TreeSet<String>();
    for (var command : trial.rows()) {
      var set = MAPPING.matcher(command);
      if (set.matches() && set.group(1).equals(host)) {
        mappings.addAll(List.of(set.group(2).replaceAll("s\\d+:", VLANS + ":").split(",")));
      }
    }
    return mappings.isEmpty()
        ? "-- remove Open_vSwitch . external_ids " + MAC_MAPPINGS
        : "-- set Open_vSwitch . external_ids:%s=\"%s\""
            .formatted(MAC_MAPPINGS, String.join(",", mappings));
  }

  Snapshot snapshot() {
    return controller.store().snapshot();
  }

  /** The rows as they would be after some commands. */
  static Snapshot preview(Snapshot before, List<String> commands) {
    var snapshot = before;
    for (var command : rows(commands)) {
      var result = StateMachine.preview(snapshot, transaction(snapshot, command));
      if (result.outcome() instanceof Outcome.Refused) {
        throw new AssertionError(command + ": " + result.outcome());
      }
      snapshot = result.snapshot();
    }
    return snapshot;
  }

  /** Returns when the hosts have the flows. */
  void change(List<String> commands) {
    rows(commands).forEach(command -> commit(transaction(snapshot(), command)));
    northbound.awaitInstalled();
  }

  private void commit(Transaction transaction) {
    if (controller.store().commit(transaction).join() instanceof Outcome.Refused refused) {
      throw new AssertionError(refused);
    }
  }

  private static List<String> rows(List<String> commands) {
    return commands.stream()
        .filter(command -> !FACT.matcher(command).matches())
        .map(command -> command.replaceFirst("^(port \\S+ on \\S+) at \\S+", "$1"))
        .map(command -> command.replaceFirst("network_name=s\\d+", "network_name=" + VLANS))
        .toList();
  }

  private static Transaction transaction(Snapshot snapshot, String command) {
    return Edit.transaction(Edits.read(snapshot, command).get(0));
  }

  /**
   * Restarts the interfaces of all machines.
   *
   * @param seconds how long they wait for DHCP and advertisements
   * @return the addresses that each machine has then
   */
  Map<String, List<String>> boot(int seconds) throws IOException {
    var settings =
        guests.stream()
            .map(
                guest ->
                    Map.of(
                        "name", guest.name(),
                        "dhcp", guest.dhcp(),
                        "advertised", guest.advertised(),
                        "commands", guest.commands()));
    return ask(Map.of("boot", settings.toList(), "seconds", seconds), new TypeToken<>() {});
  }

  /**
   * @param seconds the time without progress after which the remaining attempts have failed
   */
  List<Attempt.Result> connect(List<Attempt> attempts, double seconds) throws IOException {
    // Earlier attempts may have made routers learn their neighbours.
    northbound.awaitInstalled();
    return ask(Map.of("attempts", attempts, "seconds", seconds), new TypeToken<>() {});
  }

  private <T> T ask(Map<String, ?> order, TypeToken<T> type) throws IOException {
    orders.write(json.toJson(order) + "\n");
    orders.flush();
    var answer = answers.readLine();
    if (answer == null) {
      throw new IOException("the program of the machines has ended");
    }
    return json.fromJson(answer, type.getType());
  }

  @Override
  public void close() throws Exception {
    machines.destroy();
    northbound.close();
    controller.close();
    lab.close();
  }
}
