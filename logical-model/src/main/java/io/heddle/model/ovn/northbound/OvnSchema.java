package io.heddle.model.ovn.northbound;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.AtomType;
import io.heddle.model.relation.BaseType;
import io.heddle.model.relation.BaseType.Strength;
import io.heddle.model.relation.ColumnSchema;
import io.heddle.model.relation.ColumnType;
import io.heddle.model.relation.DatabaseSchema;
import io.heddle.model.relation.Interpreter;
import io.heddle.model.relation.TableSchema;
import io.heddle.model.replay.OldRule;
import io.heddle.model.replay.ReplayRules;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Schema;
import io.heddle.v1.OnDelete;
import io.vavr.collection.TreeMap;
import io.vavr.collection.TreeSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The schema of OVN_Northbound, derived from the options in rows.proto: tables and columns with
 * their types, constraints, references, indexes and roots.
 */
public final class OvnSchema {
  /** The version of OVN's own schema. */
  public static final String VERSION = "7.19.0";

  public static final String NAME = "OVN_Northbound";

  private static final OvnSchema NEWEST = new OvnSchema(VERSION, ReplayRules.NONE);

  /** The schema of OVN 23.03, for the replay of old log entries. */
  private static final OvnSchema FORMER = new OvnSchema("7.0.0", ReplayRules.OVN_23_03);

  private final Map<String, OvnTable> tables = new LinkedHashMap<>();
  private final Map<Kind, OvnTable> byKind = new HashMap<>();
  private final ReplayRules rules;
  private final DatabaseSchema database;
  private final Interpreter interpreter;

  private OvnSchema(String version, ReplayRules rules) {
    this.rules = rules;
    TreeMap<String, TableSchema> schemas = TreeMap.empty();
    for (var kind : Schema.rows().kinds()) {
      boolean ofOvn = !kind.options().getOvnTable().isEmpty() && !kind.options().getSouthbound();
      if (ofOvn && kind.isKnown(rules)) {
        var table = make(kind);
        tables.put(table.name(), table);
        byKind.put(kind, table);
        schemas = schemas.put(table.name(), table.schema());
      }
    }
    this.database = new DatabaseSchema(NAME, version, schemas);
    this.interpreter = new Interpreter(database);
  }

  /** Returns the schema for clients. */
  public static DatabaseSchema database() {
    return NEWEST.database;
  }

  public static OvnSchema newest() {
    return NEWEST;
  }

  /** Returns the schema with which all members of a cluster execute transactions from the log. */
  public static OvnSchema of(ReplayRules rules) {
    return rules.has(OldRule.OVN_23_03) ? FORMER : NEWEST;
  }

  public static Optional<OvnTable> of(Kind kind) {
    return Optional.ofNullable(NEWEST.byKind.get(kind));
  }

  public static OvnTable table(String name) {
    return NEWEST.named(name);
  }

  OvnTable named(String name) {
    var table = tables.get(name);
    if (table == null) {
      throw new IllegalArgumentException("no table " + name);
    }
    return table;
  }

  public DatabaseSchema schema() {
    return database;
  }

  public Interpreter interpreter() {
    return interpreter;
  }

  private OvnTable make(Kind kind) {
    var columns = new java.util.TreeMap<String, OvnColumn>();
    for (var column : kind.columns()) {
      boolean outside =
          column.allocated().isPresent()
              || column.ovnKey().isPresent()
              || column.options().getNotInOvn();
      if (column.owner().isEmpty() && !outside && column.isKnown(rules)) {
        var own = new OvnColumn.Own(column, keyed(kind, column), schema(column));
        columns.put(column.ovnName(), own);
      }
    }
    for (var reference : Schema.rows().references(kind)) {
      if (reference.from().isKnown(rules)) {
        reference
            .column()
            .owner()
            .ifPresent(
                name -> columns.computeIfAbsent(name, n -> children(n, kind, reference.from())));
      }
    }
    TreeMap<String, ColumnSchema> schemas = TreeMap.empty();
    for (var entry : columns.entrySet()) {
      schemas = schemas.put(entry.getKey(), entry.getValue().schema());
    }
    long most = kind.options().getMaxRows();
    var schema =
        new TableSchema(
            kind.options().getOvnTable(),
            schemas,
            most == 0 ? ColumnType.UNLIMITED : most,
            kind.owners().isEmpty(),
            indexes(kind));
    return new OvnTable(kind, schema, columns);
  }

  /**
   * Leaves out unique references to a parent: OVN expresses them by the type of the parent's
   * column, not by an index.
   */
  private static List<List<String>> indexes(Kind kind) {
    return kind.unique().stream()
        .filter(group -> group.stream().allMatch(column -> column.owner().isEmpty()))
        .map(group -> group.stream().map(Column::ovnName).toList())
        .toList();
  }

  private Map<Atom, Column> keyed(Kind kind, Column map) {
    var prefix = map.name() + ":";
    var keyed = new HashMap<Atom, Column>();
    for (var column : kind.columns()) {
      column
          .ovnKey()
          .filter(place -> place.startsWith(prefix) && column.isKnown(rules))
          .ifPresent(place -> keyed.put(Atom.of(place.substring(prefix.length())), column));
    }
    return Map.copyOf(keyed);
  }

  private static OvnColumn children(String name, Kind parent, Kind child) {
    var owners =
        child.columns().stream()
            .filter(c -> c.refersTo(parent) && c.owner().filter(name::equals).isPresent())
            .toList();
    var strength = owners.get(0).isOwner() ? Strength.STRONG : Strength.WEAK;
    var reference = new BaseType.Reference(child.options().getOvnTable(), strength);
    boolean single = owners.stream().anyMatch(owner -> child.unique().contains(List.of(owner)));
    int most = single ? 1 : child.options().getMaxRows();
    var type =
        new ColumnType(
            new BaseType.Uuids(Optional.of(reference)),
            Optional.empty(),
            owners.get(0).options().getOvnMin(),
            most == 0 ? ColumnType.UNLIMITED : most);
    return new OvnColumn.Children(child, owners, new ColumnSchema(name, type, false, true));
  }

  private ColumnSchema schema(Column column) {
    return new ColumnSchema(column.ovnName(), type(column), column.options().getEphemeral(), true);
  }

  private ColumnType type(Column column) {
    var field = column.field();
    if (field.isMapField()) {
      var value = field.getMessageType().findFieldByName("value");
      var values =
          value.getJavaType() == FieldDescriptor.JavaType.STRING
              ? BaseType.STRING
              : base(column, value);
      return ColumnType.map(text(column), values);
    }
    var key = base(column, field);
    if (field.isRepeated()) {
      int least = column.ovnMin(rules);
      return new ColumnType(key, Optional.empty(), least, ColumnType.UNLIMITED);
    }
    return field.hasPresence() ? ColumnType.optional(key) : ColumnType.scalar(key);
  }

  private BaseType base(Column column, FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case BOOLEAN -> BaseType.BOOLEAN;
      case INT, LONG -> new BaseType.Integers(column.atLeast(), column.atMost(rules));
      case STRING ->
          column.references().map(to -> reference(column, to)).orElseGet(() -> text(column));
      default -> throw new IllegalArgumentException(field + " has no type in OVSDB");
    };
  }

  private static BaseType reference(Column column, String to) {
    var table = Schema.rows().kind(to).orElseThrow().options().getOvnTable();
    var strength = column.onDelete() == OnDelete.REMOVE ? Strength.WEAK : Strength.STRONG;
    return new BaseType.Uuids(Optional.of(new BaseType.Reference(table, strength)));
  }

  /** Heddle's default length limit is not part of the schema; only shorter limits are. */
  private BaseType text(Column column) {
    List<Atom> allowed =
        column.oneOf(rules).stream().filter(text -> !text.isEmpty()).map(Atom::of).toList();
    if (!allowed.isEmpty() && !column.options().getOpenInOvn()) {
      return new BaseType.OneOf(AtomType.STRING, TreeSet.ofAll(allowed));
    }
    return column.maxLength() < Column.DEFAULT_MAX_LENGTH
        ? new BaseType.Strings(0, column.maxLength())
        : BaseType.STRING;
  }
}
