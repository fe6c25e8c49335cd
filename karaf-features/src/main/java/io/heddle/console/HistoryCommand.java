package io.heddle.console;

import com.google.gson.JsonArray;
import io.heddle.northbound.view.HistoryView;
import io.heddle.northbound.view.RowJson;
import io.heddle.northbound.view.Terminal;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.Option;
import org.apache.karaf.shell.api.action.lifecycle.Service;

/** {@code heddle:history}. */
@Service
@Command(
    scope = "heddle",
    name = "history",
    description = "Lists the commits that can be rolled back, newest first")
public final class HistoryCommand extends QueryCommand {
  @Option(name = "--before", description = "Only commits before this revision")
  private long before;

  @Option(name = "--limit", description = "Maximum number of commits")
  private int limit = 50;

  @Override
  Answer answer() {
    if (limit < 1) {
      throw new IllegalArgumentException("--limit must be at least 1");
    }
    var commits = ConsoleChanges.past(this).list(before, limit);
    return new Answer(
        () -> new HistoryView(commits).text(Terminal.CONSOLE),
        () -> {
          var json = new JsonArray();
          commits.forEach(commit -> json.add(RowJson.of(commit)));
          return json;
        });
  }
}
