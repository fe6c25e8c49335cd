package io.heddle.northbound.client.doctor;

import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.file.CommandFiles;
import io.heddle.northbound.client.text.RowText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Collects what a bug report needs. */
@Command(
    name = "report",
    description = {
      "Writes one ZIP archive for a bug report, without passwords, tokens and keys.",
      "It has the findings of doctor, the state of members and hosts, the rows and the logs, as far as they can be read."
    })
public final class ReportCommand extends Subcommand {

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      defaultValue = "heddle-report.zip",
      description = "the archive; an existing one is replaced (default: heddle-report.zip)")
  private Path file;

  @Option(names = "--no-rows", description = "include only the number of rows of each kind")
  private boolean withoutRows;

  @Option(
      names = "--log",
      paramLabel = "FILE",
      description = "also include this log file, such as that of a member that does not start")
  private List<Path> logs = new ArrayList<>();

  @Override
  public Integer call() {
    var missing = new ArrayList<String>();
    CommandFiles.write(
        file, out -> new ReportArchive(out, commandLine(), missing).write(!withoutRows, logs));
    missing.forEach(part -> err().println("warning: the report lacks " + RowText.safe(part)));
    out()
        .println(
            "Wrote "
                + file
                + ". It contains names and addresses, so read it before you publish it.");
    return 0;
  }
}
