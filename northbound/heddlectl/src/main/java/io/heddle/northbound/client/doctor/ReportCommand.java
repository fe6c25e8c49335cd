package io.heddle.northbound.client.doctor;

import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.command.CommandFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Collects what a bug report needs. */
@Command(
    name = "report",
    description = {
      "Writes one ZIP archive for a bug report, without passwords, tokens and keys.",
      "It has the findings of doctor, the state of members and hosts, the rows and the logs, as far as they can be read."
    },
    mixinStandardHelpOptions = true)
public final class ReportCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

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
    var line = spec.commandLine();
    var missing = new ArrayList<String>();
    CommandFiles.write(
        file, out -> new ReportArchive(out, line, missing).write(!withoutRows, logs));
    missing.forEach(
        part -> line.getErr().println("warning: the report lacks " + RowText.safe(part)));
    line.getOut()
        .println(
            "Wrote "
                + file
                + ". It contains names and addresses, so read it before you publish it.");
    return 0;
  }
}
