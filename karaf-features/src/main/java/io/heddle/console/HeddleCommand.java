package io.heddle.console;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.felix.service.command.Process;
import org.apache.karaf.shell.api.console.Candidate;
import org.apache.karaf.shell.api.console.Command;
import org.apache.karaf.shell.api.console.CommandLine;
import org.apache.karaf.shell.api.console.Completer;
import org.apache.karaf.shell.api.console.Parser;
import org.apache.karaf.shell.api.console.Session;
import org.apache.karaf.shell.support.CommandException;

/** A command of {@code heddlectl} as Karaf sees it. It passes its words on unparsed. */
public final class HeddleCommand implements Command, Completer {
  public static final String SCOPE = "heddle";

  /** The session variable with the name of the logged-in user. */
  private static final String USER = "USER";

  private static final long COMPLETION_SECONDS = 30;

  private final String name;
  private final String description;
  private final CommandLibrary library;
  private final Supplier<List<String>> obstacles;

  /**
   * @param obstacles returns why the member has no API; empty if it has one
   */
  public HeddleCommand(
      String name, String description, CommandLibrary library, Supplier<List<String>> obstacles) {
    this.name = name;
    this.description = description;
    this.library = library;
    this.obstacles = obstacles;
  }

  @Override
  public String getScope() {
    return SCOPE;
  }

  @Override
  public String getName() {
    return name;
  }

  @Override
  public String getDescription() {
    return description;
  }

  @Override
  public Completer getCompleter(boolean scoped) {
    return this;
  }

  @Override
  public Parser getParser() {
    return null;
  }

  @Override
  public Object execute(Session session, List<Object> arguments) throws Exception {
    var words = new ArrayList<>(List.of(SCOPE + ":" + name));
    arguments.forEach(argument -> words.add(String.valueOf(argument)));
    var lacking = obstacles.get();
    if (!lacking.isEmpty() && needsStore(words)) {
      var message = "Heddle does not work:\n  " + String.join("\n  ", lacking);
      throw new CommandException(message, message);
    }
    // Karaf connects this stream with the session or a pipe, also for threads that begin here.
    var output = new CommandOutput(System.out);
    // It loses the standard error of a single command.
    var errors = new CommandOutput(session.getConsole());
    var out = new PrintWriter(output, true, StandardCharsets.UTF_8);
    var err = new PrintWriter(errors, true, StandardCharsets.UTF_8);
    boolean terminal = session.getTerminal() != null && Process.Utils.current().isTty(1);
    var command = library.run(user(session), session.currentDir(), terminal, words, out, err);
    try {
      if (!await(command, session)) {
        // The command has printed the cause.
        throw new CommandException("", "");
      }
    } finally {
      output.close();
      errors.close();
      // After Ctrl+C, a transaction that still waits must not take effect later.
      command.cancel(true);
    }
    return null;
  }

  private boolean needsStore(List<String> words) {
    return !List.of("token", "certificates", "report").contains(name)
        && words.stream().noneMatch(word -> word.matches("--help|--until-ready(=.*)?"));
  }

  /** Returns whether the command succeeded. Karaf ends no command whose reader has left. */
  private static boolean await(Future<Object> command, Session session)
      throws ExecutionException, InterruptedException {
    while (true) {
      try {
        return command.get(1, TimeUnit.SECONDS).equals(0);
      } catch (TimeoutException running) {
        if (System.out.checkError() || session.getConsole().checkError()) {
          return false;
        }
      }
    }
  }

  @Override
  public int complete(Session session, CommandLine line, List<String> candidates) {
    candidates.addAll(candidates(session, line));
    return candidates.isEmpty() ? -1 : line.getBufferPosition() - line.getArgumentPosition();
  }

  @Override
  public void completeCandidates(Session session, CommandLine line, List<Candidate> candidates) {
    candidates(session, line)
        .forEach(value -> candidates.add(new Candidate(value, !value.endsWith("/"))));
  }

  private List<String> candidates(Session session, CommandLine line) {
    var names = List.of(SCOPE + ":" + name, name);
    var typed = Objects.requireNonNullElse(line.getCursorArgument(), "");
    var word = typed.substring(0, Math.min(typed.length(), line.getArgumentPosition()));
    var words =
        new ArrayList<>(List.of(line.getArguments()).subList(0, line.getCursorArgumentIndex()));
    if (words.isEmpty()) {
      return names.stream().filter(one -> one.startsWith(word)).toList();
    }
    if (!names.contains(words.getFirst())
        || !names.getFirst().equals(session.resolveCommand(words.getFirst()))) {
      return List.of();
    }
    words.set(0, names.getFirst());
    words.add(word);
    try {
      var found = library.complete(user(session), session.currentDir(), words);
      return ((List<?>) found.get(COMPLETION_SECONDS, TimeUnit.SECONDS))
          .stream().map(String::valueOf).toList();
    } catch (IOException | ExecutionException | TimeoutException e) {
      return List.of();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return List.of();
    }
  }

  private static String user(Session session) {
    return Objects.toString(session.get(USER), "");
  }
}
