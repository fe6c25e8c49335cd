package io.heddle.model.ovn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.heddle.model.Needs;
import io.heddle.model.ovn.northbound.OvnSchema;
import io.heddle.model.ovn.southbound.Southbound;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.AtomType;
import io.heddle.model.relation.BaseType;
import io.heddle.model.relation.BaseType.Strength;
import io.heddle.model.relation.ColumnSchema;
import io.heddle.model.relation.ColumnType;
import io.heddle.model.relation.DatabaseSchema;
import io.heddle.model.relation.TableSchema;
import io.heddle.model.replay.ReplayRules;
import io.vavr.collection.TreeMap;
import io.vavr.collection.TreeSet;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The databases that Heddle serves have the same schemas as OVN's. */
class OvnSchemaTest {
  private static final Path INSTALLED = Path.of("/usr/share/ovn");

  /**
   * The files list the additions of OVN 26.03 to the schema of 23.03: "*" means any number of
   * values, "?" at most one, "~" a weak reference. New tables are listed with their indexes.
   */
  @ParameterizedTest
  @CsvSource({"NORTHBOUND, 7.19.0, 39, 251", "SOUTHBOUND, 21.8.0, 39, 221"})
  void clientsSeeWhatOvn2603Added(OvnDatabase which, String version, int tables, int columns)
      throws IOException {
    var file = which.name().toLowerCase(Locale.ROOT) + "-" + version + ".txt";
    try (var expected = OvnSchemaTest.class.getResourceAsStream(file)) {
      assertEquals(new String(expected.readAllBytes(), StandardCharsets.UTF_8), newer(which));
    }
    var schema = which.schema();
    assertEquals(version, schema.version());
    assertEquals(tables, schema.tables().size());
    assertEquals(columns, schema.tables().values().map(t -> t.columns().size()).sum().intValue());
  }

  private static String newer(OvnDatabase database) {
    var lines = new StringBuilder();
    var former = former(database);
    for (var table : database.schema().tables().values()) {
      var known = former.table(table.name());
      if (known.isEmpty()) {
        var root = table.root() ? " root " : " ";
        lines.append(table.name()).append(root).append(table.indexes()).append('\n');
      } else {
        assertEquals(known.get().indexes(), table.indexes());
        assertEquals(known.get().root(), table.root());
        assertEquals(
            Set.of(),
            known.get().columns().keySet().removeAll(table.columns().keySet()).toJavaSet());
      }
      for (var column : table.columns().values()) {
        if (!known.flatMap(t -> t.column(column.name())).equals(Optional.of(column))) {
          lines.append("%s.%s %s%n".formatted(table.name(), column.name(), text(column.type())));
        }
      }
    }
    return lines.toString();
  }

  private static String text(ColumnType type) {
    var count = type.max() > 1 ? (type.min() > 0 ? "+" : "*") : type.min() == 0 ? "?" : "";
    return text(type.key()) + type.value().map(value -> "=" + text(value)).orElse("") + count;
  }

  private static String text(BaseType type) {
    if (type instanceof BaseType.OneOf one) {
      return one.values()
          .toJavaStream()
          .map(value -> ((Atom.Text) value).value())
          .collect(Collectors.joining("|"));
    } else if (type instanceof BaseType.Integers range && !type.equals(BaseType.INTEGER)) {
      return range.least() + ".." + range.most();
    }
    return BaseType.reference(type)
        .map(to -> to.table() + (to.strength() == Strength.WEAK ? "~" : ""))
        .orElse(type.type().text());
  }

  @ParameterizedTest
  @CsvSource({"NORTHBOUND, ovn-nb.ovsschema, 30, 193", "SOUTHBOUND, ovn-sb.ovsschema, 34, 182"})
  void membersOfAnOlderVersionHaveTheSchemaOfOvn2303(
      OvnDatabase which, String file, int tables, int columns) throws IOException {
    var installed = Needs.file(INSTALLED.resolve(file));
    var json = JsonParser.parseString(Files.readString(installed)).getAsJsonObject();
    assumeTrue(
        List.of("7.0.0", "20.27.0").contains(json.get("version").getAsString()),
        "applies only to OVN 23.03");
    compare(json, former(which), tables, columns);
  }

  private static DatabaseSchema former(OvnDatabase database) {

    return database == OvnDatabase.NORTHBOUND
        ? OvnSchema.of(ReplayRules.OVN_23_03).schema()
        : Southbound.schema(ReplayRules.OVN_23_03);
  }

  private static void compare(JsonObject json, DatabaseSchema database, int tables, int columns) {
    assertEquals(json.get("name").getAsString(), database.name());
    assertEquals(json.get("version").getAsString(), database.version());
    var all = json.getAsJsonObject("tables");
    assertEquals(all.keySet(), database.tables().keySet().toJavaSet());
    int compared = 0;
    for (var name : all.keySet()) {
      var expected = table(name, all.getAsJsonObject(name));
      var actual = database.table(name).orElseThrow();
      assertEquals(expected.columns().keySet(), actual.columns().keySet(), name);
      for (var column : expected.columns().values()) {
        var ours = actual.columns().get(column.name()).get();
        assertEquals(column, ours, name + " " + column.name());
        compared++;
      }
      assertEquals(expected, actual, name);
    }
    assertEquals(tables, all.size());
    assertEquals(columns, compared);
  }

  private static TableSchema table(String name, JsonObject json) {
    TreeMap<String, ColumnSchema> columns = TreeMap.empty();
    for (var column : json.getAsJsonObject("columns").entrySet()) {
      columns =
          columns.put(
              column.getKey(), column(column.getKey(), column.getValue().getAsJsonObject()));
    }
    var indexes = new ArrayList<List<String>>();
    for (var index : json.has("indexes") ? json.getAsJsonArray("indexes") : new JsonArray()) {
      indexes.add(index.getAsJsonArray().asList().stream().map(JsonElement::getAsString).toList());
    }
    return new TableSchema(
        name,
        columns,
        json.has("maxRows") ? json.get("maxRows").getAsLong() : ColumnType.UNLIMITED,
        json.has("isRoot") && json.get("isRoot").getAsBoolean(),
        indexes);
  }

  private static ColumnSchema column(String name, JsonObject json) {
    return new ColumnSchema(
        name,
        type(json.get("type")),
        json.has("ephemeral") && json.get("ephemeral").getAsBoolean(),
        !json.has("mutable") || json.get("mutable").getAsBoolean());
  }

  private static ColumnType type(JsonElement json) {
    if (json.isJsonPrimitive()) {
      return ColumnType.scalar(base(json));
    }
    var type = json.getAsJsonObject();
    Optional<BaseType> value =
        type.has("value") ? Optional.of(base(type.get("value"))) : Optional.empty();
    int min = type.has("min") ? type.get("min").getAsInt() : 1;
    boolean unlimited = type.has("max") && type.get("max").getAsString().equals("unlimited");
    long max = type.has("max") && !unlimited ? type.get("max").getAsLong() : 1;
    return new ColumnType(
        base(type.get("key")), value, min, unlimited ? ColumnType.UNLIMITED : max);
  }

  private static BaseType base(JsonElement json) {
    if (json.isJsonPrimitive()) {
      return BaseType.unconstrained(atomType(json.getAsString()));
    }
    var base = json.getAsJsonObject();
    var type = atomType(base.get("type").getAsString());
    if (base.has("enum")) {
      var values = base.getAsJsonArray("enum").get(1).getAsJsonArray().asList();
      return new BaseType.OneOf(
          type, TreeSet.ofAll(values.stream().map(v -> Atom.of(v.getAsString())).toList()));
    }
    return switch (type) {
      case INTEGER ->
          new BaseType.Integers(
              base.has("minInteger") ? base.get("minInteger").getAsLong() : Long.MIN_VALUE,
              base.has("maxInteger") ? base.get("maxInteger").getAsLong() : Long.MAX_VALUE);
      case STRING ->
          new BaseType.Strings(
              0, base.has("maxLength") ? base.get("maxLength").getAsLong() : ColumnType.UNLIMITED);
      case UUID -> {
        if (!base.has("refTable")) {
          yield BaseType.UUID;
        }
        boolean weak = base.has("refType") && base.get("refType").getAsString().equals("weak");
        var table = base.get("refTable").getAsString();
        var strength = weak ? Strength.WEAK : Strength.STRONG;
        yield new BaseType.Uuids(Optional.of(new BaseType.Reference(table, strength)));
      }
      default -> BaseType.unconstrained(type);
    };
  }

  private static AtomType atomType(String text) {
    return Arrays.stream(AtomType.values())
        .filter(type -> type.text().equals(text))
        .findFirst()
        .orElseThrow();
  }
}
