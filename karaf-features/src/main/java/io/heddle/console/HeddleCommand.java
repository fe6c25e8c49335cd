package io.heddle.console;

import io.heddle.northbound.command.ChangeCommands;
import io.heddle.northbound.view.Terminal;
import java.util.List;
import org.apache.karaf.shell.api.action.Action;
import org.apache.karaf.shell.api.action.lifecycle.Reference;
import org.apache.karaf.shell.api.console.Session;
import org.apache.karaf.shell.support.CommandException;
import org.osgi.framework.BundleContext;

/** Base class of the commands. Errors in arguments are printed without a stack trace. */
abstract class HeddleCommand implements Action {
  @Reference private Session session;
  @Reference private BundleContext context;

  /**
   * A service of another bundle.
   *
   * @throws IllegalArgumentException if the service is missing
   */
  final <T> T service(Class<T> type) {
    return ServiceLookup.find(context, type)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "The command needs a service that is not available (%s); see heddle:status."
                        .formatted(type.getSimpleName())));
  }

  /** Makes text with several lines safe to print, and removes its last line break. */
  static String lines(String text) {
    return Terminal.CONSOLE.safe(String.join("\n", text.lines().toList()));
  }

  final ChangeCommands changes() {
    return new LocalController(this, session).commands(false);
  }

  final BundleContext context() {
    return context;
  }

  /**
   * @throws IllegalArgumentException if the command cannot be carried out; the message is shown to
   *     the user
   */
  abstract void run(Session session) throws Exception;

  /**
   * The words after the command's own arguments, which {@link TrailingOptions} reads as options.
   */
  List<String> trailing() {
    return List.of();
  }

  @Override
  public final Object execute() throws Exception {
    try {
      TrailingOptions.apply(this, trailing());
      run(session);
    } catch (IllegalArgumentException e) {
      var message = lines(String.valueOf(e.getMessage()));
      throw new CommandException(message, message, e);
    }
    session.getConsole().flush();
    return null;
  }
}
