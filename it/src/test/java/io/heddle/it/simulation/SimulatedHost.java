package io.heddle.it.simulation;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.heddle.model.relation.Operation;
import io.heddle.ovsdb.OvsdbSettings;
import io.heddle.ovsdb.wire.RowEdits;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.ovsdb.wire.TableChanges;
import io.heddle.runtime.Loop;
import io.heddle.runtime.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/** The Open vSwitch of one host: its database, its integration bridge, and their connections. */
final class SimulatedHost {
  private static final String ROOT = "Open_vSwitch";
  private static final long LOCAL_PORT = 65_534;

  /** The longest time that ovs-vswitchd takes to apply a change. */
  private static final Duration RECONFIGURING = Duration.ofMillis(30);

  private final int number;
  private final String name;
  private final String address;
  private final SimulatedCluster cluster;
  private final VirtualScheduler scheduler;
  private final Loop thread;
  private final HostDatabase database = new HostDatabase();
  private final SimulatedSwitch bridge;
  private final UUID root;
  private final UUID bridgeRow;
  private final Map<Wires.End, Consumer<TableChanges>> monitors = new LinkedHashMap<>();
  private final Map<String, Redial> targets = new TreeMap<>();
  private LongPredicate lost = port -> false;
  private long lastPort;
  private boolean running;
  private long transactions;

  SimulatedHost(int number, SimulatedCluster cluster) {
    this.number = number;
    this.name = "hv" + number;
    this.address =
        number < 100 ? "192.0.2." + (100 + number) : "198.18." + number / 256 + "." + number % 256;
    this.cluster = cluster;
    this.scheduler = cluster.time().process();
    this.thread = scheduler.loop("ovs");
    this.bridge = new SimulatedSwitch(this, number, cluster.flows(), cluster.story());
    var local = port("br-int", RowValues.of().with("type", "internal").with("ofport", LOCAL_PORT));
    this.bridgeRow =
        database.insert(
            "Bridge",
            RowValues.of()
                .with("name", "br-int")
                .with("datapath_id", "%016x".formatted(number))
                .with("ports", Set.of(local)));
    var uplink = port("br-ex", RowValues.of().with("type", "internal").with("ofport", LOCAL_PORT));
    database.insert(
        "Bridge",
        RowValues.of()
            .with("name", "br-ex")
            .with("datapath_id", "f%015x".formatted(number))
            .with("ports", Set.of(uplink)));
    var settings =
        Map.of(
            "system-id",
            name(),
            "ovn-encap-type",
            "geneve",
            "ovn-encap-ip",
            address(),
            "ovn-bridge-mappings",
            "phys:br-ex");
    this.root =
        database.insert(
            ROOT,
            RowValues.of()
                .with("external_ids", settings)
                .with("manager_options", Set.of())
                .with("datapaths", Map.of())
                .with("next_cfg", 0L)
                .with("cur_cfg", 0L));
  }

  int number() {
    return number;
  }

  String name() {
    return name;
  }

  String address() {
    return address;
  }

  SimulatedSwitch bridge() {
    return bridge;
  }

  UUID bridgeRow() {
    return bridgeRow;
  }

  Map<UUID, RowValues> rows(String table) {
    return database.rows(table);
  }

  /** A value in the {@code external_ids} of the host. */
  Optional<String> key(String name) {
    return Optional.ofNullable(database.rows(ROOT).get(root).map("external_ids").get(name));
  }

  /** Sets such a value, in one transaction with the other edits. */
  void setKey(String name, String value, Operation... others) {
    var edits = new ArrayList<>(List.of(others));
    edits.add(RowEdits.exclude(ROOT, root, "external_ids", Set.of(name)));
    edits.add(RowEdits.put(ROOT, root, "external_ids", Map.of(name, value)));
    transact(edits);
  }

  /** Connects the database with a member, unless it has that manager. */
  void addManager(SimulatedMember member) {
    var target = "tcp:" + member.address() + ":" + OvsdbSettings.OVSDB_PORT;
    if (rows("Manager").values().stream().noneMatch(row -> row.text("target").equals(target))) {
      var row = database.insert("Manager", RowValues.of().with("target", target));
      transact(List.of(RowEdits.include(ROOT, root, "manager_options", Set.of(row))));
    }
  }

  /** The number of transactions that its database has received. */
  long transactions() {
    return transactions;
  }

  Loop thread() {
    return thread;
  }

  boolean runs() {
    return running;
  }

  void start() {
    running = true;
    thread.execute(this::reconfigure);
  }

  /** Ends both daemons. The database stays, and the flows are lost. */
  void stop() {
    running = false;
    targets.values().forEach(Redial::stop);
    targets.clear();
    bridge.clear();
  }

  /** Adds the interface of a VM. */
  void plug(String port) {
    addPort(port, RowValues.of(), RowValues.of().with("external_ids", Map.of("iface-id", port)));
  }

  /** Adds a port with one interface to the integration bridge. */
  void addPort(String name, RowValues ofPort, RowValues ofInterface) {
    var row = port(name, ofInterface);
    ofPort.columns().forEach((column, value) -> database.set("Port", row, column, value));
    transact(List.of(RowEdits.include("Bridge", bridgeRow, "ports", Set.of(row))));
  }

  void unplug(String port) {
    var rows = Maps.filterValues(database.rows("Port"), row -> row.text("name").equals(port));
    transact(List.of(RowEdits.exclude("Bridge", bridgeRow, "ports", Set.copyOf(rows.keySet()))));
  }

  /** The ports that its interfaces claim. */
  List<String> vms() {
    return database.rows("Interface").values().stream()
        .flatMap(row -> Optional.ofNullable(row.map("external_ids").get("iface-id")).stream())
        .toList();
  }

  /** Notes that a member has accepted a connection. */
  void established(Wires.End end) {
    targets.values().forEach(target -> target.established(end));
  }

  /**
   * @param listener runs at the other end
   */
  void monitor(Wires.End end, Consumer<TableChanges> first, Consumer<TableChanges> listener) {
    publish();
    var contents = database.contents();
    end.send(() -> first.accept(contents));
    monitors.put(end, listener);
  }

  void transact(List<Operation> edits) {
    transactions++;
    database.transact(edits);
    publish();
    thread.after(
        Duration.ofNanos(scheduler.random().nextLong(RECONFIGURING.toNanos())), this::reconfigure);
  }

  private UUID port(String name, RowValues columns) {
    var one = database.insert("Interface", columns.with("name", name));
    return database.insert(
        "Port", RowValues.of().with("name", name).with("interfaces", Set.of(one)));
  }

  private void publish() {
    monitors.keySet().removeIf(end -> !end.isOpen());
    var changes = database.update();
    if (!changes.tables().isEmpty()) {
      monitors.forEach((end, listener) -> end.send(() -> listener.accept(changes)));
    }
  }

  /** Does what ovs-vswitchd and ovsdb-server do after a transaction. */
  private void reconfigure() {
    if (!running) {
      return;
    }
    database.rows("Interface").replaceAll((uuid, row) -> watched(numbered(row)));
    database
        .rows("Datapath")
        .replaceAll(
            (uuid, row) ->
                row.with("capabilities", Map.of("nd_ext", "true", "check_pkt_len", "true")));
    database.set(
        ROOT, root, "cur_cfg", database.rows(ROOT).get(root).number("next_cfg").orElseThrow());
    publish();
    var wanted = new TreeMap<String, RowValues>();
    Stream.of("Manager", "Controller")
        .flatMap(table -> database.rows(table).values().stream())
        .forEach(row -> wanted.put(row.text("target"), row));
    Sets.difference(targets.keySet(), wanted.keySet())
        .immutableCopy()
        .forEach(target -> targets.remove(target).stop());
    wanted.forEach(
        (target, row) -> targets.computeIfAbsent(target, added -> dial(row)).configure(row));
  }

  /** Sets the OpenFlow ports on which BFD is down. */
  void loseSessions(LongPredicate ports) {
    lost = ports;
    thread.execute(this::reconfigure);
  }

  private RowValues watched(RowValues row) {
    var forwarding = "" + !lost.test(row.number("ofport").orElseThrow());
    return row.map("bfd").isEmpty()
        ? row
        : row.with("bfd_status", Map.of("forwarding", forwarding, "flap_count", "1"));
  }

  private RowValues numbered(RowValues row) {
    var requested = row.number("ofport_request");
    if (requested.isPresent()) {
      return row.with("ofport", requested.getAsLong());
    }
    return row.number("ofport").isPresent() ? row : row.with("ofport", ++lastPort);
  }

  private Redial dial(RowValues row) {
    var parts = row.text("target").split(":", -1);
    return new Redial(
        row,
        thread,
        () -> cluster.wires().connect(address(), thread, parts[1], Integer.parseInt(parts[2])));
  }
}
