package io.heddle.northbound.client;

import io.heddle.northbound.client.Heddlectl.FailedException;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.client.text.MigrationText;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.migration.follower.OvnNetwork;
import io.heddle.northbound.rowfile.UnusableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Writes the rows as a database of OVN. */
@Command(
    name = "export",
    description = {
      "Writes the rows to a file that OVN accepts as its northbound database.",
      "Rows keep their UUIDs. The command names what that version of OVN has no place for."
    },
    mixinStandardHelpOptions = true)
final class ExportCommand implements Callable<Integer> {
  @ParentCommand private Heddlectl heddlectl;

  @Spec private CommandSpec spec;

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

  @Mixin private OvnOptions ovn = new OvnOptions();

  @Option(names = "--json", description = "print what was left out as JSON, one problem per line")
  private boolean json;

  @Override
  public Integer call() {
    var output = new OutputFile(file);
    var text = schema();
    var out = spec.commandLine().getOut();
    try (var client = heddlectl.connect(spec.commandLine())) {
      var exported = client.migration().export(text);
      output.write(exported.getData().toByteArray());
      if (json) {
        exported.getLeftOutList().forEach(problem -> out.println(RowText.json(problem)));
      } else {
        out.print(MigrationText.byImpact(exported.getLeftOutList()));
        var loss =
            exported.getLeftOutCount() == 0
                ? "Nothing is left out."
                : "It lacks what is listed above.";
        out.printf("Wrote %,d bytes to %s. %s%n", exported.getData().size(), file, loss);
      }
    }
    return 0;
  }

  private String schema() {
    if (!schema.endsWith(".ovsschema")) {
      return ovn.read(OvnNetwork.NORTHBOUND, schema, table -> Optional.empty()).schemaText();
    }
    try {
      return Files.readString(Path.of(schema));
    } catch (IOException e) {
      var why = UnusableFile.unreadable(Path.of(schema), e);
      throw new FailedException(
          ErrorMessages.USAGE, List.of(why + "; name OVN's schema with --schema"));
    }
  }
}
