package io.heddle.console;

import io.heddle.northbound.rowfile.PrivateFile;
import io.heddle.northbound.rowfile.UnusableFile;
import io.heddle.northbound.view.PlanView;
import io.heddle.northbound.view.RowJson;
import io.heddle.northbound.view.Terminal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.karaf.shell.api.action.Argument;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.Completion;
import org.apache.karaf.shell.api.action.Option;
import org.apache.karaf.shell.api.action.lifecycle.Service;
import org.apache.karaf.shell.support.completers.FileCompleter;

/** {@code heddle:plan}. */
@Service
@Command(
    scope = "heddle",
    name = "plan",
    description = "Shows what heddle:apply would do with a file, and changes nothing",
    detailedDescription = "classpath:apply.txt")
public final class PlanCommand extends QueryCommand {
  @Argument(
      name = "file",
      description = "A JSON or YAML file on the controller's machine",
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

  @Option(
      name = "--owner",
      description = "Prune the rows of this owner instead of those of the file's path")
  private String owner = "";

  @Option(
      name = "--out",
      description =
          "Save the plan for heddle:apply, which refuses it once the configuration has changed")
  private String out = "";

  @Override
  List<String> trailing() {
    return trailing;
  }

  @Override
  Answer answer() {
    var planned = ConsoleChanges.plan(this, ConsoleChanges.read(file, prune, owner));
    if (!out.isEmpty()) {
      try {
        PrivateFile.write(Path.of(out), RowJson.file(planned.saved()));
      } catch (IOException e) {
        throw new IllegalArgumentException(UnusableFile.unwritable(Path.of(out), e), e);
      }
    }
    var view = new PlanView(planned.plan());
    return new Answer(
        () -> view.text(Terminal.CONSOLE),
        () -> RowJson.of(planned.plan()),
        view.isRefused() ? Optional.of("A guard would refuse the commit.") : Optional.empty());
  }
}
