package io.heddle.console;

import io.heddle.model.change.PastChanges;
import io.heddle.northbound.view.DifferenceView;
import io.heddle.northbound.view.RowJson;
import io.heddle.northbound.view.Terminal;
import java.util.List;
import java.util.Optional;
import org.apache.karaf.shell.api.action.Argument;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.lifecycle.Service;

/** {@code heddle:diff}. */
@Service
@Command(
    scope = "heddle",
    name = "diff",
    description = "Shows what one commit changed, or what changed between two revisions")
public final class DiffCommand extends QueryCommand {
  @Argument(
      name = "revision",
      description = "The commit, or the revision to compare from",
      required = true)
  private long revision;

  @Argument(
      index = 1,
      name = "to",
      description = "The revision to compare with, or latest",
      multiValued = true)
  private List<String> rest = List.of();

  private Optional<String> to() {
    return rest.stream().findFirst().filter(word -> !word.startsWith("-"));
  }

  @Override
  List<String> trailing() {
    return rest.subList(to().isPresent() ? 1 : 0, rest.size());
  }

  @Override
  Answer answer() {
    var past = ConsoleChanges.past(this);
    var difference =
        to().map(to -> past.between(revision, parse(to, past))).orElseGet(() -> past.of(revision));
    return new Answer(
        () -> new DifferenceView(difference).text(Terminal.CONSOLE), () -> RowJson.of(difference));
  }

  private static long parse(String text, PastChanges past) {
    if (!text.matches("latest|[0-9]{1,18}")) {
      throw new IllegalArgumentException("\"" + text + "\" is not a revision");
    }
    return text.equals("latest") ? past.snapshot().revision() : Long.parseLong(text);
  }
}
