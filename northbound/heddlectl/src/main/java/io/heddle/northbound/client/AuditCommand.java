package io.heddle.northbound.client;

import com.google.protobuf.Timestamp;
import io.heddle.model.store.AuditQuery;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.view.AuditView;
import io.heddle.v1.api.ListCommitsRequest;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lists who changed the network. */
@Command(name = "audit", description = "Lists who changed the network, newest commits first.")
final class AuditCommand extends Subcommand {

  @Option(
      names = "--who",
      paramLabel = "NAME",
      description = "only commits by this certificate, token or user")
  private String who = "";

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "only commits since this time: 2026-11-21T20:00:00Z, or 90s, 15m, 2h or 7d ago")
  private String since = "";

  @Option(names = "--until", paramLabel = "TIME", description = "only commits before this time")
  private String until = "";

  @Option(
      names = "--after",
      paramLabel = "REVISION",
      description = "only commits after this revision")
  private long after;

  @Option(
      names = "--before",
      paramLabel = "REVISION",
      description = "only commits before this revision")
  private long before;

  @Option(
      names = "--limit",
      paramLabel = "NUMBER",
      defaultValue = "50",
      description = "maximum number of commits (default: 50)")
  private int limit;

  @Option(names = "--json", description = "print one commit per line, as JSON")
  private boolean json;

  @Override
  public Integer call() {
    var request =
        ListCommitsRequest.newBuilder()
            .setWho(who)
            .setAfter(after)
            .setBefore(before)
            .setLimit(limit);
    if (!since.isEmpty()) {
      request.setSince(moment("--since", since));
    }
    if (!until.isEmpty()) {
      request.setUntil(moment("--until", until));
    }
    try (var client = connect()) {
      var commits = client.audit().commits(request.build()).getCommitsList();
      if (json) {
        commits.forEach(commit -> out().println(RowText.json(commit)));
      } else {
        out().print(new AuditView(commits).text());
      }
    }
    return 0;
  }

  private Timestamp moment(String option, String text) {
    try {
      var moment = AuditQuery.moment(text, Instant.now());
      return Timestamp.newBuilder()
          .setSeconds(moment.getEpochSecond())
          .setNanos(moment.getNano())
          .build();
    } catch (IllegalArgumentException e) {
      throw usageError(option + ": " + e.getMessage());
    }
  }
}
