package io.heddle.northbound.ovsdb.comparison;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.heddle.model.ovn.northbound.OvnSchema;
import io.heddle.model.relation.DatabaseSchema;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.Execution;
import io.heddle.model.relation.Interpreter;
import io.heddle.model.relation.Operation;
import io.heddle.model.relation.OperationMessages;
import io.heddle.model.relation.OperationResult;
import io.heddle.model.relation.ResultMessages;
import io.heddle.model.relation.TableSchema;
import io.heddle.model.schema.FormatVersion;
import io.heddle.northbound.ovsdb.SchemaFile;
import io.heddle.northbound.ovsdb.database.SchemaJson;
import io.heddle.northbound.ovsdb.json.DatumWriter;
import io.heddle.northbound.ovsdb.json.Json;
import io.heddle.northbound.ovsdb.json.OperationReader;
import io.heddle.northbound.ovsdb.json.OvsdbErrorException;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;

/**
 * Sends the same random transactions to ovsdb-server and Heddle, and compares answers and
 * databases.
 */
public final class Comparison {
  /** Transactions between two comparisons of the whole databases. */
  private static final int BETWEEN_DUMPS = 200;

  /**
   * @param committed transactions that committed
   * @param refused transactions that failed
   * @param unlucky skipped transactions: see {@link OvsdbServerBugs}
   */
  public record Tally(int committed, int refused, int unlucky) {}

  /** Columns left out because Heddle fills them, or fills another one depending on them. */
  static final List<String> ALLOTTED = List.of("dynamic_addresses", "tag_request", "up");

  /** Left out if optional, because Heddle treats an empty text in it as no network. */
  private static final String NETWORKS = "networks";

  private final DatabaseSchema schema;
  private final DatabaseSchema asked;
  private final PrivateOvsdbServer server;
  private final HeddleSide ours;
  private final Interpreter interpreter;
  private final Random random;
  private final ComparableAnswers same = new ComparableAnswers();
  private final OvsdbServerBugs unlucky;
  private int committed;
  private int skipped;

  private Comparison(DatabaseSchema schema, HeddleSide ours, PrivateOvsdbServer server, long seed) {
    this.schema = schema;
    this.asked = withoutAllotted(schema);
    this.ours = ours;
    this.server = server;
    this.interpreter = new Interpreter(schema);
    this.random = new Random(seed);
    this.unlucky = new OvsdbServerBugs(schema);
  }

  /**
   * The schema that Heddle serves, one with all types, and the schema that older versions serve.
   */
  public static List<Path> schemas() throws IOException {
    var served = Files.createTempFile("northbound", ".ovsschema");
    served.toFile().deleteOnExit();
    Files.writeString(served, SchemaJson.of(OvnSchema.database()).toString());
    // ovsdb-tool needs a file, and the resource may be in a jar.
    var copy = Files.createTempFile("all-types", ".ovsschema");
    copy.toFile().deleteOnExit();
    try (var from = Comparison.class.getResourceAsStream("all-types.ovsschema")) {
      Files.copy(from, copy, StandardCopyOption.REPLACE_EXISTING);
    }
    return List.of(served, copy, SchemaFile.OVN_NORTHBOUND);
  }

  /**
   * Fails with the seed and the transaction at the first difference. If ovsdb-server dies of a
   * failed assertion of its own, ends early with the tally so far.
   */
  public static Tally run(Path schemaFile, long seed, int transactions)
      throws IOException, InterruptedException {
    var schema = SchemaFile.read(schemaFile);
    var ours =
        schema.name().equals(OvnSchema.NAME)
            ? HeddleSide.inSnapshots(
                schema.version().equals(OvnSchema.VERSION) ? FormatVersion.VERSION : 5)
            : HeddleSide.inMemory(schema);
    try (var server = PrivateOvsdbServer.start(schemaFile)) {
      var comparison = new Comparison(schema, ours, server, seed);
      int done = 0;
      try {
        for (; done < transactions; done++) {
          comparison.step("seed " + seed + ", transaction " + done);
          if (done % BETWEEN_DUMPS == BETWEEN_DUMPS - 1 || done == transactions - 1) {
            comparison.dump("seed " + seed + " after transaction " + done);
          }
        }
      } catch (PrivateOvsdbServer.DiedException e) {
        System.err.println("seed " + seed + ", transaction " + done + ": " + e.getMessage());
      }
      return comparison.tally(done);
    }
  }

  private static DatabaseSchema withoutAllotted(DatabaseSchema schema) {
    return new DatabaseSchema(
        schema.name(),
        schema.version(),
        schema
            .tables()
            .mapValues(
                t ->
                    new TableSchema(
                        t.name(),
                        t.columns()
                            .removeAll(ALLOTTED)
                            .filter((name, c) -> !name.equals(NETWORKS) || c.type().min() > 0),
                        t.maxRows(),
                        t.root(),
                        t.indexes())));
  }

  private Tally tally(int transactions) {
    return new Tally(committed, transactions - committed - skipped, skipped);
  }

  private void step(String when) throws IOException {
    var transaction = new RandomTransactions(random, asked).next(ours.tables());
    var operations = operations(transaction);
    var execution = interpreter.execute(ours.tables(), operations);
    if (unlucky.is(operations, execution)) {
      skipped++;
    } else {
      compare(when, transaction, operations, execution);
      committed += execution.committed() ? 1 : 0;
    }
  }

  private void dump(String when) throws IOException {
    var selects = new JsonArray();
    selects.add(schema.name());
    for (var table : asked.tables().values()) {
      var select = new JsonObject();
      select.addProperty("op", "select");
      select.addProperty("table", table.name());
      select.add("where", new JsonArray());
      var columns = new JsonArray();
      columns.add(TableSchema.UUID);
      table.columns().keySet().forEach(columns::add);
      select.add("columns", columns);
      selects.add(select);
    }
    var operations = operations(selects);
    compare(when, selects, operations, interpreter.execute(ours.tables(), operations));
  }

  private void compare(
      String when, JsonArray transaction, List<Operation> operations, Execution expected)
      throws IOException {
    var theirs = server.transact(same.forThem(transaction));
    var answer = new JsonArray();
    for (var result : logged(ours.execute(operations, expected))) {
      answer.add(json(result));
    }
    same.learn(theirs, answer);
    if (theirs instanceof JsonArray results && emptiesColumn(results) && emptiesColumn(answer)) {
      chooseTheirError(results.get(results.size() - 1), operations, answer);
    }
    assertEquals(same.comparable(theirs), same.comparable(answer), () -> when + ": " + transaction);
  }

  private static boolean emptiesColumn(JsonArray results) {
    return !results.isEmpty()
        && results.get(results.size() - 1) instanceof JsonObject last
        && last.has("details")
        && last.get("details").getAsString().matches("(Weak|Deletion of \\d+ weak) reference.*");
  }

  /**
   * A column that loses its last weak reference has two different errors, and ovsdb-server reports
   * that of the row with the lowest hash. Theirs counts if Heddle gives it without one operation.
   */
  private void chooseTheirError(JsonElement theirs, List<Operation> operations, JsonArray answer) {
    for (int omitted = 0; omitted < operations.size(); omitted++) {
      var others = new ArrayList<>(operations);
      others.remove(omitted);
      var results = interpreter.execute(ours.tables(), others).results();
      if (results.size() > others.size()) {
        var error = json(results.get(others.size()));
        if (same.comparable(error).equals(same.comparable(theirs))) {
          answer.set(answer.size() - 1, error);
        }
      }
    }
  }

  /** Parses the transaction as the server does, and passes it through the format of the log. */
  private List<Operation> operations(JsonArray transaction) throws IOException {
    var params = Json.read(new StringReader(transaction.toString()), OvsdbLimits.DEFAULT);
    var reader =
        new OperationReader(
            schema, lock -> false, () -> new UUID(random.nextLong(), random.nextLong()));
    var operations = reader.operations(params.getAsJsonArray());
    var logged = OperationMessages.read(OperationMessages.write(operations));
    assertEquals(operations, logged);
    return logged;
  }

  private static List<OperationResult> logged(List<OperationResult> results) {
    var logged = ResultMessages.read(ResultMessages.write(results));
    assertEquals(results, logged);
    return logged;
  }

  private static JsonElement json(OperationResult result) {
    if (result instanceof OperationResult.Skipped) {
      return JsonNull.INSTANCE;
    } else if (result instanceof OperationResult.Failed failed) {
      return OvsdbErrorException.json(failed.error());
    } else if (result instanceof OperationResult.Unmet unmet) {
      return json(unmet.timedOut(0));
    }
    var json = new JsonObject();
    if (result instanceof OperationResult.Inserted inserted) {
      json.add("uuid", RandomNames.id(inserted.uuid()));
    } else if (result instanceof OperationResult.Counted counted) {
      json.addProperty("count", counted.rows());
    } else if (result instanceof OperationResult.Selected selected) {
      var rows = new JsonArray();
      for (var row : selected.rows()) {
        var columns = new JsonObject();
        row.forEach(column -> columns.add(column._1, written(column._2)));
        rows.add(columns);
      }
      json.add("rows", rows);
    }
    return json;
  }

  private static JsonElement written(Datum datum) {
    try {
      var text = new StringWriter();
      var writer = Json.writer(text);
      new DatumWriter(writer).write(datum);
      writer.flush();
      return JsonParser.parseString(text.toString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
