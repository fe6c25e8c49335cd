package io.heddle.console;

import io.heddle.model.state.Snapshot;
import io.heddle.model.state.SnapshotFile;
import io.heddle.model.store.Store;
import io.heddle.model.store.Store.UnavailableException;
import io.heddle.northbound.command.CommandFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.karaf.shell.api.action.Argument;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.Option;
import org.apache.karaf.shell.api.action.lifecycle.Service;
import org.apache.karaf.shell.api.console.Session;

/** {@code heddle:backup}. */
@Service
@Command(scope = "heddle", name = "backup", description = "Writes all rows to one file")
public final class Backup extends HeddleCommand {
  @Argument(
      index = 0,
      name = "file",
      description = "A file on the controller's machine",
      required = true)
  private String file;

  @Argument(
      index = 1,
      name = "options",
      description = "Options, which may also follow the arguments",
      multiValued = true)
  private List<String> trailing = List.of();

  @Option(
      name = "--stale-ok",
      description = "Write the rows of this member, even if it cannot reach the others")
  private boolean staleOk;

  @Override
  List<String> trailing() {
    return trailing;
  }

  @Override
  void run(Session session) throws Exception {
    CommandFiles.refuseFolder(file);
    var store = service(Store.class);
    var snapshot = staleOk ? store.snapshot() : fresh(store);
    var target = Path.of(file).toAbsolutePath();
    CommandFiles.write(target, out -> SnapshotFile.write(snapshot, out));
    session.getConsole().printf("Wrote revision %d to %s.%n", snapshot.revision(), target);
  }

  /** A snapshot with all transactions that any member has acknowledged so far. */
  private static Snapshot fresh(Store store) throws InterruptedException, ExecutionException {
    try {
      return store.fresh().get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof UnavailableException) {
        throw new IllegalArgumentException(
            e.getCause().getMessage() + "; --stale-ok writes the rows of this member", e);
      }
      throw e;
    }
  }
}
