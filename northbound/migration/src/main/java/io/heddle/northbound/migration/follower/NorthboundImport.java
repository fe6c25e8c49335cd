package io.heddle.northbound.migration.follower;

import com.google.common.collect.Sets;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.ovn.OvnDatabase;
import io.heddle.model.ovn.northbound.OvnColumn;
import io.heddle.model.ovn.northbound.OvnSchema;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Clause;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Mutation;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationMessages;
import io.heddle.model.relation.OvsdbRow;
import io.heddle.model.relation.UuidBytes;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.ovsdb.client.DatabaseRow;
import io.heddle.northbound.ovsdb.client.DatabaseRows.Changed;
import io.heddle.v1.ImportedKey;
import io.heddle.v1.OvsdbImport;
import io.heddle.v1.Transaction;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Compares OVN's northbound rows and tunnel keys with Heddle's, and makes the transaction that
 * copies the difference. It compares only rows that have changed in OVN or differed last time.
 */
final class NorthboundImport {

  private static final String SWITCH_PORT = "Logical_Switch_Port";
  private static final String ROUTER_PORT = "Logical_Router_Port";

  /** The table of the rows that contain the ports of each table. */
  private static final Map<String, String> OWNERS =
      Map.of(SWITCH_PORT, "Logical_Switch", ROUTER_PORT, "Logical_Router");

  /** Larger sets are changed by their difference, so that the log gets only that. */
  private static final int SMALL_SET = 16;

  private record Place(String table, UUID uuid) {}

  private final OvnNetwork network;
  private final Set<Place> unchecked = new LinkedHashSet<>();
  private boolean due = true;

  /** Begins with all rows of both sides. */
  NorthboundImport(OvnNetwork network, Snapshot snapshot) {
    this.network = network;
    var tables = OvnDatabase.NORTHBOUND.tables(snapshot);
    for (var table : OvnSchema.database().tables().keySet()) {
      tables.rows(table).forEach(row -> unchecked.add(new Place(table, row.uuid())));
      network.northbound().rows(table).forEach(row -> unchecked.add(new Place(table, row.uuid())));
    }
  }

  void northboundChanged(Changed change) {
    if (OvnSchema.database().table(change.table()).isPresent()) {
      mark(change.table(), change.uuid());
    }
  }

  void southboundChanged(Changed change) {
    if (change.table().equals(OvnNetwork.DATAPATH) && change.touches("tunnel_key")) {
      for (var owner : change.sides().flatMap(row -> OvnNetwork.owner(row).stream()).toList()) {
        OWNERS.values().forEach(table -> mark(table, owner));
      }
    } else if (change.table().equals(OvnNetwork.PORT)
        && change.touches("tunnel_key", "datapath", "logical_port")) {
      for (var name : change.sides().map(row -> row.text("logical_port")).toList()) {
        markPort(name);
        markPort(name.replaceFirst("^" + OvnNetwork.REDIRECT, ""));
      }
    }
  }

  private void markPort(String name) {
    for (var table : OWNERS.keySet()) {
      network.northbound().find(table, name).ifPresent(row -> mark(table, row.uuid()));
    }
  }

  private void mark(String table, UUID uuid) {
    unchecked.add(new Place(table, uuid));
    due = true;
  }

  /**
   * Commits the difference.
   *
   * @return why Heddle has refused it; the next call tries again
   */
  Optional<String> run(Target target, long follower) throws IOException {
    // A row may take a second commit to get its key, if it has moved to another switch.
    for (int attempt = 0; due && attempt < 2; attempt++) {
      var refusal = Optional.<String>empty();
      var transaction = difference(target.snapshot(), follower);
      if (transaction.isPresent()) {
        refusal = target.refusal(transaction.get());
      }
      if (refusal.isPresent()) {
        return refusal;
      }
    }
    due = false;
    return Optional.empty();
  }

  private Optional<Transaction> difference(Snapshot snapshot, long follower) {
    var tables = OvnDatabase.NORTHBOUND.tables(snapshot);
    var operations = new ArrayList<Operation>();
    var imported = OvsdbImport.newBuilder().setFollower(follower);
    for (var places = unchecked.iterator(); places.hasNext(); ) {
      var place = places.next();
      var original = network.northbound().row(place.table(), place.uuid());
      var edits = edits(place, original, tables.row(place.table(), place.uuid()));
      var key = original.flatMap(row -> missingKey(row, snapshot));
      operations.addAll(edits);
      key.ifPresent(imported::addKeys);
      if (edits.isEmpty() && key.isEmpty()) {
        places.remove();
      }
    }
    var ovsdb = OperationMessages.write(operations).toBuilder().setImported(imported);
    return unchecked.isEmpty()
        ? Optional.empty()
        : Optional.of(Transaction.newBuilder().setOvsdb(ovsdb).build());
  }

  private List<Operation> edits(
      Place place, Optional<DatabaseRow> original, Optional<OvsdbRow> copy) {
    var where = Clause.only(place.uuid());
    if (original.isEmpty()) {
      return copy.isEmpty() ? List.of() : List.of(new Operation.Delete(place.table(), where));
    }
    var values = io.vavr.collection.HashMap.<String, Datum>empty();
    var mutations = new ArrayList<Mutation>();
    for (var column : OvnSchema.table(place.table()).columns().values()) {
      var schema = column.schema();
      if (!isCopied(column) || original.get().table().column(schema.name()).isEmpty()) {
        continue;
      }
      var wanted = value(original.get(), schema.name());
      var held = copy.map(row -> row.get(schema)).orElse(schema.type().initial());
      if (wanted.equals(held)) {
        continue;
      }
      if (schema.type().isSet() && held.size() > SMALL_SET) {
        mutations.add(new Mutation(schema.name(), Mutation.Mutator.INSERT, without(wanted, held)));
        mutations.add(new Mutation(schema.name(), Mutation.Mutator.DELETE, without(held, wanted)));
      } else {
        values = values.put(schema.name(), wanted);
      }
    }
    var edits = new ArrayList<Operation>();
    if (copy.isEmpty()) {
      edits.add(new Operation.Insert(place.table(), place.uuid(), values));
    } else if (!values.isEmpty()) {
      edits.add(new Operation.Update(place.table(), where, values));
    }
    if (!mutations.isEmpty()) {
      edits.add(new Operation.Mutate(place.table(), where, mutations));
    }
    return edits;
  }

  /** Heddle keeps its own results, such as whether a port is up. */
  private static boolean isCopied(OvnColumn column) {
    return !column.schema().ephemeral()
        && !(column instanceof OvnColumn.Own own && own.column().observed());
  }

  private static Datum without(Datum set, Datum others) {
    if (set instanceof Datum.Ids ids && others instanceof Datum.Ids gone) {
      return Values.rows(Sets.difference(ids.ids(), gone.ids()).immutableCopy());
    }
    return new Datum.Atoms(((Datum.Atoms) set).atoms().removeAll(((Datum.Atoms) others).atoms()));
  }

  private Datum value(DatabaseRow row, String column) {
    var value = row.get(column);
    if (!column.equals("options") || !OWNERS.containsKey(row.table().name())) {
      return value;
    }
    return network
        .binding(OvnNetwork.REDIRECT + row.text("name"))
        .filter(binding -> binding.text("type").equals("chassisredirect"))
        .map(binding -> Atom.of(String.valueOf(binding.number("tunnel_key").orElse(0))))
        .map(key -> value.with(Atom.of(RemoteChassis.REDIRECT_KEY), key))
        .orElse(value);
  }

  /** Returns the key that a row has in OVN, unless it has it in Heddle too or cannot have it. */
  private Optional<ImportedKey> missingKey(DatabaseRow row, Snapshot snapshot) {
    var table = row.table().name();
    if (!OWNERS.containsKey(table) && !OWNERS.containsValue(table)) {
      return Optional.empty();
    }
    var kind = OvnSchema.table(table).kind();
    var column = kind.column("tunnel_key");
    var held = snapshot.row(kind, row.uuid()).map(copy -> column.value(copy.value()));
    return (OWNERS.containsKey(table) ? binding(row) : network.datapath(row.uuid()))
        .map(binding -> (int) binding.number("tunnel_key").orElse(0))
        .filter(key -> key <= column.allocated().orElseThrow().getMax())
        .filter(key -> !held.equals(Optional.of(key)))
        .map(
            key ->
                ImportedKey.newBuilder()
                    .setTable(table)
                    .setUuid(UuidBytes.of(row.uuid()))
                    .setKey(key)
                    .build());
  }

  /** Returns the binding of a port, unless it is still that of the port's previous switch. */
  private Optional<DatabaseRow> binding(DatabaseRow port) {
    return network
        .binding(port.text("name"))
        .filter(
            binding ->
                binding
                    .reference("datapath")
                    .flatMap(uuid -> network.southbound().row(OvnNetwork.DATAPATH, uuid))
                    .flatMap(OvnNetwork::owner)
                    .flatMap(
                        uuid -> network.northbound().row(OWNERS.get(port.table().name()), uuid))
                    .filter(owner -> owner.get("ports").containsKey(Atom.of(port.uuid())))
                    .isPresent());
  }
}
