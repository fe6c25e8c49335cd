package io.heddle.northbound.resource.stored;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.protobuf.Message;
import io.heddle.model.net.Address;
import io.heddle.model.net.SimilarNames;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.schema.ExternalIds;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.SelectedRows;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.failure.CommandFailure.Reason;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.UnchangedRows;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Reads rows by their classes, and records what a change depends on. */
public final class Rows {
  private static final Comparator<Row> BY_NAME =
      Comparator.comparing(Row::name).thenComparing(Row::uuid);

  private final State state;
  private final Consumer<UnchangedRows> recorder;

  /** The part that recorded and unrecorded views share. */
  private static final class State {
    private final Set<UnchangedRows> read;
    private final Map<List<?>, Object> cache = new HashMap<>();

    /** Ports by their addresses, for the switches that were asked about. */
    private final Map<String, SetMultimap<Address, UUID>> ports = new HashMap<>();

    private Snapshot snapshot;

    State(Snapshot snapshot, Set<UnchangedRows> read) {
      this.snapshot = snapshot;
      this.read = read;
    }
  }

  public Rows(Snapshot snapshot) {
    this(new State(snapshot, new LinkedHashSet<>()), true);
  }

  private Rows(State state, boolean records) {
    this.state = state;
    this.recorder = records ? state.read::add : selection -> {};
  }

  /** The same rows, for reads that other clients may change meanwhile. */
  public Rows unrecorded() {
    return new Rows(state, false);
  }

  /** Returns rows that can {@link #advance} alone. Their reads are recorded here too. */
  public Rows copy() {
    return new Rows(new State(state.snapshot, state.read), true);
  }

  public Snapshot snapshot() {
    return state.snapshot;
  }

  public Set<UnchangedRows> read() {
    return state.read;
  }

  public void advance(Snapshot next, List<Change> changes) {
    state.snapshot = next;
    for (var change : changes) {
      change.before().ifPresent(row -> index(row, (map, own) -> map.remove(own, row.uuid())));
      change.after().ifPresent(row -> index(row, (map, own) -> map.put(own, row.uuid())));
    }
  }

  private void index(Row row, BiConsumer<SetMultimap<Address, UUID>, Address> edit) {
    if (row.value() instanceof LogicalSwitchPort port
        && state.ports.containsKey(port.getLogicalSwitch())) {
      var map = state.ports.get(port.getLogicalSwitch());
      SelectedRows.addresses(port).forEach(address -> edit.accept(map, address));
    }
  }

  /**
   * Computes a value once. It must not depend on rows that the running phase writes, because it
   * lasts until {@link #forget}.
   */
  public <T> T cached(Class<T> type, String name, Supplier<T> compute) {
    var key = List.of(type, name);
    var value = state.cache.get(key);
    if (value == null) {
      value = compute.get();
      state.cache.put(key, value);
    }
    return type.cast(value);
  }

  public void forget() {
    state.cache.clear();
  }

  /** The ports of a switch with a MAC or IP address. Not recorded. */
  public Stream<Port> ports(String logicalSwitch, Address address) {
    if (state.ports.putIfAbsent(logicalSwitch, HashMultimap.create()) == null) {
      snapshot()
          .streamRows(LogicalSwitchPort.class, "logical_switch", logicalSwitch)
          .forEach(row -> index(row, (map, own) -> map.put(own, row.uuid())));
    }
    var found =
        state.ports.get(logicalSwitch).get(address).stream()
            .flatMap(uuid -> snapshot().row(LogicalSwitchPort.class, uuid).stream());
    return sorted(LogicalSwitchPort.class, found.toList()).stream().map(Port::new);
  }

  /** The router ports, NAT rules or load balancers with an address. */
  public <T extends Message> List<Stored<T>> having(Class<T> type, Address address) {
    return where(type, DerivedIndexes.ADDRESS, address.toString());
  }

  /** Returns a row of a thing, or the blank one if there is none. */
  public <T extends Message> Stored<T> first(T blank, Mark mark, String name) {
    @SuppressWarnings("unchecked") // Generated messages are final classes.
    var type = (Class<T>) blank.getClass();
    return Stored.first(marked(type, mark, name), blank);
  }

  /** Like {@link #first}, for a main row, of which there must be no copies. */
  public <T extends Message> Stored<T> only(Class<T> type, T blank, Mark mark, String name) {
    return marked(type, mark, name).isEmpty() ? new Stored<>("", blank) : named(type, mark, name);
  }

  /** Not recorded. */
  public <T extends Message> List<Stored<T>> all(Class<T> type) {
    return sorted(type, snapshot().rows(type).values());
  }

  /** The rows that have a key of external_ids. Not recorded, and it reads all rows of the kind. */
  public <T extends Message> List<Stored<T>> withKey(Class<T> type, String key) {
    return sorted(
        type,
        snapshot().rows(type).values().stream()
            .filter(row -> ExternalIds.of(row.value()).containsKey(key))
            .toList());
  }

  /** The ports of a switch that have a type. Not recorded. */
  public List<Stored<LogicalSwitchPort>> portsOfType(String logicalSwitch, String type) {
    return sorted(
        LogicalSwitchPort.class,
        snapshot()
            .streamRows(
                LogicalSwitchPort.class, DerivedIndexes.TYPE_IN_SWITCH, logicalSwitch + "," + type)
            .toList());
  }

  /** Returns the rows with this value. The field is written as for {@link UnchangedRows}. */
  public <T extends Message> List<Stored<T>> where(Class<T> type, String field, String value) {
    if (value.isEmpty()) {
      return List.of();
    }
    var selection = selection(type, field, value).build();
    recorder.accept(selection);
    return sorted(type, new SelectedRows(snapshot()).of(selection).orElseThrow());
  }

  /** Records that no other port of a switch may get an address meanwhile. */
  public void reserve(String logicalSwitch, Address address) {
    recorder.accept(
        selection(LogicalSwitchPort.class, "logical_switch", logicalSwitch)
            .setAddress(address.toString())
            .build());
  }

  /** The same for the addresses of routers and services. */
  public void reserve(Address address) {
    Stream.of(LogicalRouterPort.class, Nat.class, LoadBalancer.class)
        .forEach(type -> having(type, address));
  }

  public <T extends Message> List<Stored<T>> marked(Class<T> type, Mark mark, String name) {
    return where(type, "external_ids:" + mark.key(), name);
  }

  /** Returns the main row of a thing that the user names, or refuses the name. */
  public <T extends Message> Stored<T> named(Class<T> type, Mark mark, String name) {
    var found = marked(type, mark, name);
    if (found.size() > 1) {
      throw CommandFailure.refused(
          "%d rows of kind %s have external_ids:%s=%s; remove that key from the copies"
              .formatted(found.size(), type.getSimpleName(), mark.key(), name));
    }
    return found.stream().findFirst().orElseThrow(() -> absent(type, mark, name));
  }

  /**
   * Returns a row that was created together with a thing, and that another client may have deleted.
   */
  public <T extends Message> Stored<T> part(Class<T> type, Mark mark, String name) {
    return marked(type, mark, name).stream()
        .findFirst()
        .orElseThrow(
            () ->
                CommandFailure.refused(
                    "%s %s has lost its %s; heddlectl history shows the commit to roll back"
                        .formatted(mark, name, type.getSimpleName())));
  }

  public CommandFailure absent(Class<? extends Message> type, Mark mark, String name) {
    var column = Schema.rows().kind(type).column("name");
    var rows = all(type);
    var namesake =
        rows.stream()
            .filter(one -> !name.isEmpty() && column.text(one.row()).equals(name))
            .findFirst();
    var names = rows.stream().map(one -> column.text(one.row())).distinct().toList();
    return CommandFailure.refused(
        Reason.NOT_FOUND,
        "there is no "
            + mark
            + " "
            + (name.isEmpty() ? "without a name" : name)
            + namesake
                .map(one -> ": " + explain(one, mark, name))
                .orElseGet(() -> SimilarNames.hint(name, names)));
  }

  /** Describes the row that has the name of a missing resource. */
  private static String explain(Stored<?> row, Mark wanted, String name) {
    var type = row.row().getDescriptorForType().getName();
    if (wanted == Mark.NETWORK && row.id(Mark.UPLINK).equals(name)) {
      return name + " is an uplink; VMs need a network behind it, or in one of its VLANs";
    } else if (wanted == Mark.UPLINK && row.id(Mark.NETWORK).equals(name)) {
      return name + " is a network; heddlectl uplink list shows the uplinks";
    }
    return "the %s of that name is %s"
        .formatted(
            type,
            Implied.has(row.row())
                    || Stream.of(Mark.values()).anyMatch(other -> !row.id(other).isEmpty())
                ? "a part of another resource"
                : "a plain row, as ovn-nbctl and other clients write them, so change it with heddlectl apply or delete");
  }

  /** Refuses a name that a row of this kind has. */
  public void checkUnused(Class<? extends Message> type, String name) {
    if (!where(type, "name", name).isEmpty()) {
      throw taken(type.getSimpleName(), name);
    }
  }

  public static CommandFailure taken(String sort, String name) {
    return CommandFailure.refused(
        Reason.EXISTS, "the " + sort + " " + name + " exists already; choose another name");
  }

  private static UnchangedRows.Builder selection(Class<?> type, String field, String value) {
    return UnchangedRows.newBuilder().setKind(type.getSimpleName()).setField(field).setValue(value);
  }

  private static <T extends Message> List<Stored<T>> sorted(Class<T> type, Collection<Row> rows) {
    return rows.stream()
        .sorted(BY_NAME)
        .map(row -> new Stored<>(row.uuid().toString(), row.as(type)))
        .toList();
  }
}
