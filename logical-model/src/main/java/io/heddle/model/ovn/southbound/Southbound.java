package io.heddle.model.ovn.southbound;

import io.heddle.model.ovn.northbound.OvnWrites.Write;
import io.heddle.model.ovn.northbound.SnapshotTables;
import io.heddle.model.relation.BaseType;
import io.heddle.model.relation.ColumnSchema;
import io.heddle.model.relation.ColumnType;
import io.heddle.model.relation.DatabaseSchema;
import io.heddle.model.relation.Interpreter;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OvsdbError;
import io.heddle.model.relation.OvsdbRow;
import io.heddle.model.relation.RowChange;
import io.heddle.model.relation.RowChange.ColumnChange;
import io.heddle.model.relation.TableSchema;
import io.heddle.model.replay.OldRule;
import io.heddle.model.replay.ReplayRules;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.vavr.Lazy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A view of Heddle's rows as OVN_Southbound, for clients that inspect there how the network is
 * implemented. Only remote chassis, their ports and data that these clients exchange with each
 * other are stored.
 */
public final class Southbound {
  public static final DatabaseSchema SCHEMA = SouthboundSchema.DATABASE;

  /**
   * Executes transactions without checking references, because they are derived from Heddle's rows.
   */
  public static final Interpreter INTERPRETER = new Interpreter(withoutReferences(SCHEMA));

  private static final Interpreter FORMER =
      new Interpreter(withoutReferences(SouthboundSchema.FORMER));

  /** The tables that may contain rows; all others are always empty. */
  private static final List<RowDerivation> DERIVATIONS =
      List.of(
          new GlobalTable(),
          new ChassisTable(),
          new ChassisPrivateTable(),
          new EncapTable(),
          new DatapathTable(),
          new LogicalFlowTable(),
          new SwitchPortTable(),
          new RouterPortTable(),
          new GatewayPortTable(),
          new HaGroupTable(),
          new PortGatewaysTable(),
          new HaChassisTable(),
          new MacBindingTable(),
          new ServiceMonitorTable(),
          new ControllerEventTable(),
          new IgmpGroupTable(),
          ListenerTable.ALL.get(0),
          ListenerTable.ALL.get(1));

  private static final Map<String, List<RowDerivation>> BY_TABLE = new HashMap<>();
  private static final Map<Kind, Set<RowDerivation>> BY_KIND = new HashMap<>();

  static {
    for (var derivation : DERIVATIONS) {
      BY_TABLE.computeIfAbsent(derivation.table(), t -> new ArrayList<>()).add(derivation);
      Stream.concat(derivation.kinds().stream(), derivation.sources().stream())
          .map(type -> Schema.rows().kind(type))
          .forEach(kind -> BY_KIND.computeIfAbsent(kind, k -> new HashSet<>()).add(derivation));
    }
  }

  /** The error of ovsdb-server when a client's role lacks a permission. */
  private static final String REFUSED = "permission error";

  /** Tables in whose rows clients can write only data of agents on the hosts. */
  private static final Set<String> AGENTS = Set.of("Chassis", "Chassis_Private");

  /** See {@link ListenerTable}. */
  private static final Set<String> LISTENERS = Set.of("Connection", "SSL");

  private record Id(String table, UUID uuid) {}

  private Southbound() {}

  static List<RowDerivation> derivations(String table) {
    return BY_TABLE.getOrDefault(table, List.of());
  }

  /** Returns the derivation of a table. Clients cannot write to a table that has several. */
  private static Optional<RowDerivation> derivation(String table) {
    return derivations(table).stream().findFirst();
  }

  private static DatabaseSchema withoutReferences(DatabaseSchema schema) {
    return new DatabaseSchema(
        schema.name(),
        schema.version(),
        schema
            .tables()
            .mapValues(
                table ->
                    new TableSchema(
                        table.name(),
                        table.columns().mapValues(Southbound::withoutReference),
                        ColumnType.UNLIMITED,
                        true,
                        List.of())));
  }

  private static ColumnSchema withoutReference(ColumnSchema column) {
    var type = column.type();
    return BaseType.reference(type.key()).isEmpty()
        ? column
        : new ColumnSchema(
            column.name(),
            new ColumnType(BaseType.UUID, type.value(), type.min(), type.max()),
            column.ephemeral(),
            column.mutable());
  }

  public static SnapshotTables tables(Snapshot snapshot) {
    return new SouthboundTables(snapshot, SCHEMA);
  }

  /** Returns the tables in the schema of these rules. */
  public static SnapshotTables tables(Snapshot snapshot, ReplayRules rules) {
    return new SouthboundTables(snapshot, schema(rules));
  }

  public static DatabaseSchema schema(ReplayRules rules) {
    return rules.has(OldRule.OVN_23_03) ? SouthboundSchema.FORMER : SCHEMA;
  }

  /** Returns the interpreter for the schema of these rules. */
  public static Interpreter interpreter(ReplayRules rules) {
    return rules.has(OldRule.OVN_23_03) ? FORMER : INTERPRETER;
  }

  /** See {@link io.heddle.model.ovn.OvnDatabase#tables(List)}. */
  public static Set<String> tables(List<Change> changes) {
    var tables = new HashSet<String>();
    for (var change : changes) {
      BY_KIND.getOrDefault(change.kind(), Set.of()).forEach(d -> tables.add(d.table()));
    }
    return tables;
  }

  /** See {@link io.heddle.model.ovn.OvnDatabase#changes}. */
  public static List<RowChange> changes(Snapshot before, Snapshot after, List<Change> changes) {
    var ids = new TreeSet<>(Comparator.comparing(Id::table).thenComparing(Id::uuid));
    for (var change : changes) {
      for (var derivation : BY_KIND.getOrDefault(change.kind(), Set.of())) {
        var own =
            derivation.kinds().contains(change.kind().type())
                ? Stream.of(change.uuid())
                : Stream.<UUID>of();
        var others =
            derivation.sources().contains(change.kind().type())
                ? derivation.touched(change, before, after)
                : Stream.<UUID>of();
        Stream.concat(own, others)
            .forEach(uuid -> ids.add(new Id(derivation.table(), derivation.counterpart(uuid))));
      }
    }
    var was = tables(before);
    var is = tables(after);
    var all = new ArrayList<RowChange>();
    for (var id : ids) {
      change(id, was.row(id.table(), id.uuid()), is.row(id.table(), id.uuid())).ifPresent(all::add);
    }
    return all;
  }

  private static Optional<RowChange> change(
      Id id, Optional<OvsdbRow> before, Optional<OvsdbRow> after) {
    var columns = new ArrayList<ColumnChange>();
    if (before.isPresent() && after.isPresent()) {
      for (var column : SCHEMA.table(id.table()).orElseThrow().columns().keySet()) {
        ColumnChange.of(column, before.get().get(column), after.get().get(column))
            .ifPresent(columns::add);
      }
    }
    return before.isPresent() == after.isPresent() && columns.isEmpty()
        ? Optional.empty()
        : Optional.of(new RowChange(id.table(), id.uuid(), before, after, columns));
  }

  /** See {@link io.heddle.model.ovn.OvnDatabase#permitted}. */
  public static List<Operation> permitted(List<Operation> operations, Snapshot snapshot) {
    var remote = Lazy.of(() -> RemoteChassisWrites.mayApply(operations, snapshot));
    return operations.stream()
        .map(
            operation ->
                operation instanceof Operation.Writing writing
                        && !(RemoteChassisWrites.concerns(writing)
                            && !permits(writing)
                            && remote.get())
                    ? refusal(writing).<Operation>map(Operation.Faulty::of).orElse(writing)
                    : operation)
        .toList();
  }

  /** See {@link io.heddle.model.ovn.OvnDatabase#refusal}. */
  public static Optional<OvsdbError> refusal(Snapshot before, List<RowChange> changes) {
    return RemoteChassisWrites.refusal(before, changes)
        .or(() -> RemotePortWrites.refusal(before, changes))
        .map(why -> OvsdbError.of(REFUSED, why));
  }

  private static Optional<OvsdbError> refusal(Operation.Writing operation) {
    if (!isOfListeners(operation) && !permits(operation) && !RemotePortWrites.permits(operation)) {
      var why = " follows from the northbound database and from the hosts";
      return Optional.of(OvsdbError.of(REFUSED, "what " + operation.table() + " holds" + why));
    }
    return Optional.empty();
  }

  private static boolean isOfListeners(Operation.Writing operation) {
    return LISTENERS.contains(operation.table())
        || (operation instanceof Operation.Update update
            && update.table().equals("SB_Global")
            && update.row().keySet().forAll(GlobalTable.LISTENERS::contains));
  }

  /**
   * Allows deletes, updates and mutations in tables that are always empty, where they have no
   * effect.
   */
  private static boolean permits(Operation.Writing operation) {
    return derivation(operation.table())
        .map(derivation -> permits(derivation, operation))
        .orElseGet(() -> !(operation instanceof Operation.Insert));
  }

  private static boolean permits(RowDerivation derivation, Operation.Writing operation) {
    if (operation instanceof Operation.Update update) {
      return update.row().keySet().forAll(derivation.writable()::contains);
    } else if (operation instanceof Operation.Mutate mutate) {
      return mutate.mutations().stream().allMatch(m -> derivation.writable().contains(m.column()));
    }
    return operation instanceof Operation.Delete ? derivation.deletable() : derivation.insertable();
  }

  /** Returns whether the operation changes data that agents on hosts report, on any host. */
  public static boolean isOfAgents(Operation operation) {
    return (operation instanceof Operation.Update || operation instanceof Operation.Mutate)
        && AGENTS.contains(((Operation.Writing) operation).table())
        && permits((Operation.Writing) operation);
  }

  /** See {@link io.heddle.model.ovn.OvnDatabase#writes}. */
  public static List<Write> writes(Snapshot before, List<RowChange> changes) {
    var listeners =
        before.rules().has(OldRule.UNSTORED_LISTENERS)
            ? Stream.<Write>of()
            : ListenerTable.ALL.stream().flatMap(table -> table.writes(before, changes));
    var others =
        changes.stream()
            .filter(
                change ->
                    !LISTENERS.contains(change.table())
                        && !RemoteChassisWrites.handles(change)
                        && !RemotePortWrites.handles(change))
            .flatMap(
                change -> {
                  var derivation = derivation(change.table()).orElseThrow();
                  return change
                      .after()
                      .map(row -> Stream.of(derivation.write(row, before)))
                      .orElseGet(() -> derivation.delete(change.uuid(), before));
                });
    return Stream.of(
            listeners,
            RemoteChassisWrites.writes(before, changes),
            RemotePortWrites.writes(before, changes),
            others)
        .flatMap(writes -> writes)
        .toList();
  }
}
