package io.heddle.console;

import io.heddle.model.change.ConfirmationTime;
import io.heddle.model.problem.Problems;
import io.heddle.model.problem.WrittenRows;
import io.heddle.model.progress.Progress;
import io.heddle.model.store.Store;
import io.heddle.northbound.rowfile.ResourceFile;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.karaf.shell.api.action.Argument;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.Completion;
import org.apache.karaf.shell.api.action.Option;
import org.apache.karaf.shell.api.action.lifecycle.Service;
import org.apache.karaf.shell.api.console.Session;
import org.apache.karaf.shell.support.completers.FileCompleter;

/** {@code heddle:apply}. */
@Service
@Command(
    scope = "heddle",
    name = "apply",
    description = "Writes the resources and rows of a file in one transaction",
    detailedDescription = "classpath:apply.txt")
public final class Apply extends HeddleCommand {
  private static final long PATIENCE_MILLIS = 500;

  @Argument(
      name = "file",
      description = "A JSON or YAML file, or a directory of them, on the controller's machine",
      required = true)
  @Completion(FileCompleter.class)
  private String file;

  @Argument(
      index = 1,
      name = "options",
      description = "Options may also follow the file",
      multiValued = true)
  private List<String> trailing = List.of();

  @Option(name = "--prune", description = "Also remove the owner's other resources and rows")
  private boolean prune;

  @Option(name = "--owner", description = "The name that marks the file's resources and rows")
  private String owner = "";

  @Option(
      name = "--confirm-within",
      description =
          "Roll the commit back unless heddle:confirm follows within this time, such as 2m")
  private String within = "";

  @Option(
      name = "--keep-observed",
      description =
          "Refuse the change if an observed connection would fail, or if samples are lacking")
  private boolean keepObserved;

  @Option(name = "--take-over", description = "Also accept resources and rows of other owners")
  private boolean takeOver;

  @Option(
      name = "--force",
      description =
          "Also if that opens ports, prunes ports that are up, or deletes rows of other clients")
  private boolean force;

  @Override
  List<String> trailing() {
    return trailing;
  }

  @Override
  void run(Session session) throws Exception {
    var rows =
        ConsoleChanges.read(
            file,
            new ResourceFile.Options(ConsoleChanges.given(owner), prune, false, takeOver),
            force);
    var receipt =
        changes()
            .keepingObserved(keepObserved)
            .apply(rows, ConsoleChanges.given(within).map(ConfirmationTime::seconds));
    awaitCompiled(receipt.getRevision());
    var snapshot = service(Store.class).snapshot();
    for (var problem :
        WrittenRows.problems(snapshot, receipt.getRowsList(), service(Problems.class))) {
      var line = problem.kind() + " " + problem.name() + ": " + problem.message();
      session.getConsole().println("Warning: " + lines(line));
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
}
