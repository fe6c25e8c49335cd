package io.heddle.console;

import io.heddle.model.Progress;
import io.heddle.model.Store;
import io.heddle.model.problem.Problems;
import io.heddle.model.problem.WrittenRows;
import io.heddle.northbound.rowfile.RowFile;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.karaf.shell.api.action.Argument;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.Completion;
import org.apache.karaf.shell.api.action.lifecycle.Service;
import org.apache.karaf.shell.api.console.Session;
import org.apache.karaf.shell.support.completers.FileCompleter;

/** {@code heddle:apply}. */
@Service
@Command(
    scope = "heddle",
    name = "apply",
    description = "Writes the rows of a file in one transaction",
    detailedDescription = "classpath:apply.txt")
public final class Apply extends HeddleCommand {
  private static final long PATIENCE_MILLIS = 500;

  @Argument(
      name = "file",
      description = "A JSON or YAML file on the controller's machine",
      required = true)
  @Completion(FileCompleter.class)
  private String file;

  @Override
  void run(Session session) throws Exception {
    var rows = parse(file);
    var receipt = ConsoleCommits.commit(this, session, rows.transaction());
    var console = session.getConsole();
    console.printf("Wrote %d rows; revision %d.%n", receipt.getRowsCount(), receipt.getRevision());
    awaitCompiled(receipt.getRevision());
    var snapshot = service(Store.class).snapshot();
    for (var problem :
        WrittenRows.problems(snapshot, receipt.getRowsList(), service(Problems.class))) {
      var line = problem.kind() + " " + problem.name() + ": " + problem.message();
      console.println("Warning: " + lines(line));
    }
  }

  /** Waits a short time for the compiler, which finds further problems. */
  private void awaitCompiled(long revision) throws InterruptedException, ExecutionException {
    try {
      service(Progress.class).whenCompiled(revision).get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      // The problems found when the rows were written are known already.
      return;
    }
  }

  private static RowFile parse(String file) {
    try {
      var rows = RowFile.read(Path.of(file));
      if (rows.transaction().getObservation()) {
        throw new IllegalArgumentException(file + ": only Heddle itself can write observations");
      }
      return rows;
    } catch (RowFile.MalformedException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }
}
