package io.heddle.console;

import io.heddle.northbound.command.BackupFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.karaf.shell.api.action.Argument;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.Option;
import org.apache.karaf.shell.api.action.lifecycle.Service;
import org.apache.karaf.shell.api.console.Session;

/** {@code heddle:restore}. */
@Service
@Command(
    scope = "heddle",
    name = "restore",
    description = "Replaces the configuration with that of a backup")
public final class Restore extends HeddleCommand {
  @Argument(
      index = 0,
      name = "file",
      description = "A file on the controller's machine",
      required = true)
  private String file;

  @Argument(
      index = 1,
      name = "options",
      description = "Options may also follow the file",
      multiValued = true)
  private List<String> trailing = List.of();

  @Option(name = "--plan", description = "Only show what would change")
  private boolean plan;

  @Override
  List<String> trailing() {
    return trailing;
  }

  @Override
  void run(Session session) throws Exception {
    var backup = BackupFile.read(Path.of(file), Optional.empty());
    if (plan) {
      changes().planRestore(backup);
    } else {
      changes().restore(backup);
    }
  }
}
