package io.heddle.console.osgi;

import io.heddle.console.CommandLibrary;
import io.heddle.console.HeddleCommand;
import io.heddle.model.activity.Readiness;
import io.heddle.model.store.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.karaf.shell.api.console.Session;
import org.apache.karaf.shell.api.console.SessionFactory;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/**
 * Registers the commands that the distribution's catalog lists. They stay while other bundles are
 * missing, because {@code heddle:status} is needed especially then.
 */
@Component(service = HeddlectlCommands.class, immediate = true)
public final class HeddlectlCommands {
  private static final Pattern ENTRY = Pattern.compile("(?m)^  heddle:(\\S+).*\\R +(.+)");

  /** The variable in which {@code heddle-console} sends its working directory. */
  private static final String DIRECTORY = "CONSOLE_DIRECTORY";

  private final SessionFactory sessions;
  private final BundleContext context;
  private final CommandLibrary library;
  private final List<HeddleCommand> commands;

  @Activate
  public HeddlectlCommands(@Reference SessionFactory sessions, BundleContext context)
      throws IOException {
    var lib = Path.of(System.getProperty("karaf.home"), "lib");
    this.sessions = sessions;
    this.context = context;
    this.library =
        new CommandLibrary(
            lib.resolve("heddlectl/heddlectl.jar"), Path.of(System.getProperty("heddle.data")));
    this.commands =
        ENTRY
            .matcher(Files.readString(lib.resolve("heddle-console/commands")))
            .results()
            .map(
                entry ->
                    new HeddleCommand(entry.group(1), entry.group(2), library, this::obstacles))
            .toList();
    commands.forEach(sessions.getRegistry()::register);
  }

  /** Called by the script of each new session. */
  public void enter(Session session) {
    if (session.get(DIRECTORY) instanceof String directory) {
      session.currentDir(Path.of(directory));
    }
  }

  @Deactivate
  void stop() throws IOException {
    commands.forEach(sessions.getRegistry()::unregister);
    library.close();
  }

  /** The store's bundle also serves the API. */
  private List<String> obstacles() {
    if (context.getServiceReference(Store.class) != null) {
      return List.of();
    }
    return Optional.ofNullable(context.getServiceReference(Readiness.class))
        .map(context::getService)
        .map(Readiness::lacking)
        .filter(lacking -> !lacking.isEmpty())
        .orElse(List.of("the store is not open"));
  }
}
