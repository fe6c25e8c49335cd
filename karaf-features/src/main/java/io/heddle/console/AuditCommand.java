package io.heddle.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.heddle.model.store.AuditQuery;
import io.heddle.model.store.Store;
import io.heddle.northbound.view.AuditView;
import io.heddle.northbound.view.Terminal;
import io.heddle.v1.AuditRecord;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.Option;
import org.apache.karaf.shell.api.action.lifecycle.Service;

/** {@code heddle:audit}. */
@Service
@Command(
    scope = "heddle",
    name = "audit",
    description = "Lists who changed the network, newest commits first")
public final class AuditCommand extends QueryCommand {
  private static final List<String> FIELDS =
      List.of("revision", "time", "who", "door", "from", "member", "changes");

  @Option(name = "--who", description = "Only commits by this certificate, token or user")
  private String who = "";

  @Option(
      name = "--since",
      description = "Only commits since this time: 2026-11-21T20:00:00Z, or 90s, 15m, 2h or 7d ago")
  private String since = "";

  @Option(name = "--until", description = "Only commits before this time")
  private String until = "";

  @Option(name = "--after", description = "Only commits after this revision")
  private long after;

  @Option(name = "--before", description = "Only commits before this revision")
  private long before = Long.MAX_VALUE;

  @Option(name = "--limit", description = "Maximum number of commits")
  private int limit = 50;

  @Override
  Answer answer() {
    if (limit < 1) {
      throw new IllegalArgumentException("--limit must be at least 1");
    }
    var query =
        new AuditQuery(
            after,
            before,
            moment(since),
            moment(until),
            Optional.of(who).filter(name -> !name.isEmpty()),
            limit);
    var commits = query.of(service(Store.class).audit());
    return new Answer(() -> new AuditView(commits).text(Terminal.CONSOLE), () -> json(commits));
  }

  private static JsonArray json(List<AuditRecord> commits) {
    var answer = new JsonArray();
    for (var record : commits) {
      var words = AuditQuery.words(record);
      var described = new JsonObject();
      for (int i = 0; i < words.size(); i++) {
        described.addProperty(FIELDS.get(i), words.get(i));
      }
      answer.add(described);
    }
    return answer;
  }

  private static Optional<Instant> moment(String text) {
    return Optional.of(text)
        .filter(t -> !t.isEmpty())
        .map(t -> AuditQuery.moment(t, Instant.now()));
  }
}
