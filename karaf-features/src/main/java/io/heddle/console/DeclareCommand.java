package io.heddle.console;

import io.heddle.northbound.rowfile.ResourceFile;
import java.util.List;
import java.util.Optional;
import org.apache.karaf.shell.api.action.Argument;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.Completion;
import org.apache.karaf.shell.api.action.Option;
import org.apache.karaf.shell.api.action.lifecycle.Service;
import org.apache.karaf.shell.api.console.Session;
import org.apache.karaf.shell.support.completers.FileCompleter;

/** {@code heddle:declare}. */
@Service
@Command(
    scope = "heddle",
    name = "declare",
    description = "Adds or changes the networks, ports and other resources of a file")
public final class DeclareCommand extends HeddleCommand {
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

  @Option(name = "--absent", description = "Remove them instead")
  private boolean absent;

  @Option(name = "--prune", description = "Also remove the owner's other resources")
  private boolean prune;

  @Option(name = "--owner", description = "The name that marks the file's resources")
  private String owner = "";

  @Option(name = "--take-over", description = "Also accept resources of other owners")
  private boolean takeOver;

  @Option(
      name = "--force",
      description =
          "Also if that opens ports, prunes ports that are up, or deletes rows of other clients")
  private boolean force;

  @Option(name = "--plan", description = "Show what would change, and change nothing")
  private boolean plan;

  @Option(
      name = "--keep-observed",
      description =
          "Refuse the change if an observed connection would fail, or if samples are lacking")
  private boolean keepObserved;

  @Option(name = "--rows", description = "Also list the rows of resources in the plan")
  private boolean withRows;

  @Override
  List<String> trailing() {
    return trailing;
  }

  @Override
  void run(Session session) throws Exception {
    var options = new ResourceFile.Options(ConsoleChanges.given(owner), prune, absent, takeOver);
    var change = ConsoleChanges.read(file, options, force);
    if (!plan) {
      changes().keepingObserved(keepObserved).apply(change, Optional.empty());
    } else if (changes()
        .keepingObserved(keepObserved)
        .plan(change, Optional.empty(), withRows)
        .isRefused()) {
      throw new IllegalArgumentException(
          keepObserved ? "The commit would be refused." : "A guard would refuse the commit.");
    }
  }
}
