package io.heddle.northbound.client;

import io.grpc.StatusRuntimeException;
import io.heddle.northbound.client.Heddlectl.FailedException;
import io.heddle.northbound.client.connection.HeddleClient;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.rowfile.RowFile;
import io.heddle.v1.Receipt;
import io.heddle.v1.api.Stage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Writes all rows of a file in one transaction and prints warnings about their problems. */
@Command(
    name = "apply",
    description = "Writes the rows of a JSON or YAML file, all of them or none.",
    mixinStandardHelpOptions = true)
final class ApplyCommand implements Callable<Integer> {
  @ParentCommand private Heddlectl heddlectl;
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "FILE", description = "the file, or - for standard input")
  private String file;

  @Option(
      names = "--wait",
      converter = StageParameter.class,
      completionCandidates = StageParameter.class,
      paramLabel = "STAGE",
      description = "also wait until the rows are ${COMPLETION-CANDIDATES}")
  private Optional<Stage> stage;

  @Option(
      names = "--timeout",
      converter = SecondsParameter.class,
      paramLabel = "SECONDS",
      defaultValue = "60",
      description = "maximum time to wait (default: 60)")
  private Duration timeout;

  @Option(names = "--json", description = "print the receipt as JSON")
  private boolean json;

  @Override
  public Integer call() {
    var rows = rows();
    try (var client = heddlectl.connect(spec.commandLine())) {
      long begun = System.nanoTime();
      var receipt = commit(client, rows);
      var took = Duration.ofNanos(System.nanoTime() - begun);
      var out = spec.commandLine().getOut();
      out.println(json ? RowText.json(receipt) : text(receipt));
      out.flush();
      try {
        stage.ifPresent(s -> client.waitFor(receipt.getRevision(), s, timeout));
      } finally {
        Warnings.print(client, receipt, rows.labels(), took, spec.commandLine().getErr());
      }
    }
    return 0;
  }

  private static String text(Receipt receipt) {
    int rows = receipt.getRowsCount();
    return "revision "
        + Long.toUnsignedString(receipt.getRevision())
        + ": "
        + rows
        + (rows == 1 ? " row" : " rows");
  }

  private Receipt commit(HeddleClient client, RowFile rows) {
    try {
      return client.commit(rows.transaction());
    } catch (StatusRuntimeException e) {
      throw new FailedException(
          ErrorMessages.exitCode(e), ErrorMessages.lines(e, rows.labels(), heddlectl.server()));
    }
  }

  private RowFile rows() {
    try {
      return file.equals("-")
          ? RowFile.read("standard input", System.in)
          : RowFile.read(Path.of(file));
    } catch (RowFile.MalformedException e) {
      throw new FailedException(ErrorMessages.USAGE, e.faults());
    }
  }
}
