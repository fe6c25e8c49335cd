package io.heddle.console;

import java.util.Arrays;
import java.util.Locale;
import org.apache.karaf.log.core.Level;
import org.apache.karaf.log.core.LogService;
import org.apache.karaf.shell.api.action.Action;
import org.apache.karaf.shell.api.action.Argument;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.Completion;
import org.apache.karaf.shell.api.action.lifecycle.Reference;
import org.apache.karaf.shell.api.action.lifecycle.Service;
import org.apache.karaf.shell.support.CommandException;
import org.apache.karaf.shell.support.completers.StringsCompleter;

/**
 * {@code heddle:log-level}, which unlike {@code heddle:log} needs no API. It also replaces {@code
 * log:set} in each session, because the container's own command reports an unknown level only with
 * the name of a Java class.
 */
@Service
@Command(
    scope = "heddle",
    name = "log-level",
    description = "Sets the log level until the next start")
public final class LogLevel implements Action {
  @Reference private LogService logs;

  @Argument(
      index = 0,
      name = "level",
      description =
          "TRACE, DEBUG, INFO, WARN, ERROR, FATAL, OFF, or DEFAULT for that of the parent",
      required = true)
  @Completion(
      value = StringsCompleter.class,
      values = {"TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL", "OFF", "DEFAULT"})
  private String level;

  @Argument(index = 1, name = "logger", description = "A logger such as io.heddle; ROOT for all")
  private String logger = "ROOT";

  @Override
  public Object execute() throws CommandException {
    try {
      set(logs, logger, level);
      return null;
    } catch (IllegalArgumentException e) {
      throw new CommandException(e.getMessage(), e.getMessage(), e);
    }
  }

  /**
   * Sets a level.
   *
   * @throws IllegalArgumentException if there is no such level, or the logger has no parent
   */
  public static void set(LogService logs, String logger, String level) {
    var known = Arrays.stream(Level.values()).map(Level::name).toList();
    var wanted = level.toUpperCase(Locale.ROOT);
    if (!known.contains(wanted)) {
      throw new IllegalArgumentException(
          "There is no log level \""
              + level
              + "\"; the levels are "
              + String.join(", ", known)
              + ".");
    }
    if (wanted.equals("DEFAULT") && logger.equalsIgnoreCase("ROOT")) {
      throw new IllegalArgumentException("The logger ROOT has no parent; name another logger.");
    }
    logs.setLevel(logger, wanted);
  }
}
