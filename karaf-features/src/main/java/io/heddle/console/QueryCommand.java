package io.heddle.console;

import com.google.gson.JsonElement;
import io.heddle.northbound.view.RowJson;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.karaf.shell.api.action.Option;
import org.apache.karaf.shell.api.console.Session;
import org.apache.karaf.shell.support.CommandException;

/** A command that prints information as text or, with {@code --json}, as JSON. */
abstract class QueryCommand extends HeddleCommand {
  /**
   * The information in both forms, of which only one is computed.
   *
   * @param text whole lines
   * @param failure makes the command fail after its output, so that scripts notice the result
   */
  record Answer(Supplier<String> text, Supplier<JsonElement> json, Optional<String> failure) {
    Answer(Supplier<String> text, Supplier<JsonElement> json) {
      this(text, json, Optional.empty());
    }
  }

  @Option(name = "--json", description = "Print JSON")
  private boolean json;

  abstract Answer answer() throws Exception;

  @Override
  final void run(Session session) throws Exception {
    var answer = answer();
    session
        .getConsole()
        .print(json ? RowJson.pretty(answer.json().get()) + "\n" : answer.text().get());
    session.getConsole().flush();
    if (answer.failure().isPresent()) {
      var message = answer.failure().get();
      throw new CommandException(message, message, new IllegalStateException(message));
    }
  }
}
