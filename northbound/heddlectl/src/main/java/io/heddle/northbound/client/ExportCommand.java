package io.heddle.northbound.client;

import com.google.gson.JsonArray;
import io.heddle.client.HeddleClient;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.schema.Secrets;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.file.CommandFiles;
import io.heddle.northbound.client.text.ListedRows;
import io.heddle.northbound.client.text.MigrationText;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.migration.follower.OvnNetwork;
import io.heddle.northbound.rowfile.UnusableFile;
import io.heddle.northbound.view.ReceiptView;
import io.heddle.northbound.view.RowJson;
import io.heddle.text.UnicodeText;
import io.heddle.v1.api.ProblemMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the rows as a database of OVN, or as a file for {@code apply}. */
@Command(
    name = "export",
    description = {
      "Writes the rows to a file that OVN accepts as its northbound database.",
      "Rows keep their UUIDs. The command names what that version of OVN has no place for.",
      "It writes nothing if that would lose a protection.",
      "With --rows, writes a file for apply instead."
    })
final class ExportCommand extends Subcommand {

  @Parameters(paramLabel = "FILE", description = "the file; an existing one is replaced")
  private Path file;

  @Option(
      names = "--schema",
      paramLabel = "SOURCE",
      defaultValue = "/usr/share/ovn/ovn-nb.ovsschema",
      description =
          "the schema of your OVN: a file *.ovsschema, a database file, a backup, or the address of"
              + " its northbound database (default: ${DEFAULT-VALUE})")
  private String schema;

  @Option(
      names = "--rows",
      description = "write the configuration as a JSON file for apply, without passwords")
  private boolean rows;

  @Option(names = "--force", description = "write the database even if it loses a protection")
  private boolean force;

  @Mixin private OvnOptions ovn = new OvnOptions();

  @Option(names = "--json", description = "print what was left out as JSON, one problem per line")
  private boolean json;

  @Override
  public Integer call() {
    CommandFiles.refuseFolder(file.toAbsolutePath().toString());
    if (rows) {
      try (var client = connect()) {
        writeRows(client);
      }
      return 0;
    }
    var text = schema();
    try (var client = connect()) {
      var exported = client.migration().export(text);
      var leftOut = exported.getLeftOutList();
      if (json) {
        leftOut.forEach(problem -> out().println(RowText.json(problem)));
      } else {
        out().print(MigrationText.byImpact(leftOut));
      }
      out().flush();
      if (!force
          && leftOut.stream()
              .anyMatch(problem -> problem.getImpact() == ProblemMessage.Impact.SECURITY)) {
        throw CommandFailure.refused(
            "nothing was written, because this OVN would lack a protection; change the rows that"
                + " are listed under security, use a newer OVN, or add --force");
      }
      CommandFiles.write(file, exported.getData()::writeTo);
      if (!json) {
        var loss =
            exported.getLeftOutCount() == 0
                ? "Nothing is left out."
                : "It lacks what is listed above.";
        out().printf("Wrote %,d bytes to %s. %s%n", exported.getData().size(), file, loss);
      }
    }
    return 0;
  }

  private void writeRows(HeddleClient client) {
    var all = new JsonArray();
    Schema.rows().kinds().stream()
        .filter(kind -> !kind.observed() && !kind.options().getSouthbound())
        .flatMap(
            kind ->
                ListedRows.list(client, kind.type()).stream()
                    .sorted(Comparator.comparing(Row::name).thenComparing(Row::uuid)))
        .forEach(row -> all.add(RowJson.configuration(withoutSecrets(row))));
    var text = all.isEmpty() ? "{\"operations\": []}" : RowJson.pretty(all);
    CommandFiles.write(file, text + "\n");
    out().printf("Wrote %s to %s.%n", ReceiptView.rows(all.size()), file);
    if (text.contains(Secrets.HIDDEN)) {
      out()
          .printf(
              "Each %s keeps the stored password. For another cluster, write the password in its place.%n",
              Secrets.HIDDEN);
    }
  }

  private static Row withoutSecrets(Row row) {
    return new Row(row.uuid(), Secrets.hiddenIn(row.value()), row.created(), row.version());
  }

  private String schema() {
    if (!schema.endsWith(".ovsschema")) {
      return ovn.read(OvnNetwork.NORTHBOUND, schema, table -> Optional.empty()).schemaText();
    }
    try {
      return UnicodeText.read(Path.of(schema));
    } catch (IOException e) {
      var why = UnusableFile.unreadable(Path.of(schema), e);
      throw CommandFailure.invalid(why + "; name OVN's schema with --schema");
    }
  }
}
