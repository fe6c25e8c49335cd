package io.heddle.console;

import io.heddle.northbound.rowfile.ResourceFile;
import java.nio.file.Path;
import java.util.List;
import org.apache.karaf.shell.api.action.Argument;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.Completion;
import org.apache.karaf.shell.api.action.Option;
import org.apache.karaf.shell.api.action.lifecycle.Service;
import org.apache.karaf.shell.api.console.Session;
import org.apache.karaf.shell.support.completers.FileCompleter;

/** {@code heddle:plan}. */
@Service
@Command(
    scope = "heddle",
    name = "plan",
    description = "Shows what heddle:apply would do with a file, and changes nothing",
    detailedDescription = "classpath:apply.txt")
public final class PlanCommand extends HeddleCommand {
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

  @Option(name = "--prune", description = "Plan heddle:apply --prune")
  private boolean prune;

  @Option(name = "--owner", description = "The name that marks the file's resources and rows")
  private String owner = "";

  @Option(
      name = "--out",
      description =
          "Save the plan for heddle:apply, which refuses it once the configuration has changed")
  private String out = "";

  @Option(name = "--json", description = "Print JSON")
  private boolean json;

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

  @Option(name = "--rows", description = "Also list the rows of resources in the plan")
  private boolean withRows;

  @Override
  List<String> trailing() {
    return trailing;
  }

  @Override
  void run(Session session) {
    var rows =
        ConsoleChanges.read(
            file,
            new ResourceFile.Options(ConsoleChanges.given(owner), prune, false, takeOver),
            force);
    var commands = new LocalController(this, session).commands(json).keepingObserved(keepObserved);
    if (commands.plan(rows, ConsoleChanges.given(out).map(Path::of), withRows).isRefused()) {
      throw new IllegalArgumentException(
          keepObserved ? "The commit would be refused." : "A guard would refuse the commit.");
    }
  }
}
