package io.heddle.console;

import java.nio.file.Path;
import org.apache.karaf.shell.api.action.Argument;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.lifecycle.Service;
import org.apache.karaf.shell.api.console.Session;

/** {@code heddle:restore}. */
@Service
@Command(
    scope = "heddle",
    name = "restore",
    description = "Replaces all rows with those of a backup")
public final class Restore extends HeddleCommand {
  @Argument(
      index = 0,
      name = "file",
      description = "A file on the controller's machine",
      required = true)
  private String file;

  @Override
  void run(Session session) throws Exception {
    changes().restore(Path.of(file));
  }
}
