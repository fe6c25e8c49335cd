package io.heddle.northbound.client;

import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.view.HistoryView;
import io.heddle.v1.api.ListHistoryRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Lists the commits that changed the configuration. */
@Command(name = "history", description = "Lists the commits that can be rolled back, newest first.")
final class HistoryCommand extends Subcommand {

  @Option(
      names = "--before",
      paramLabel = "REVISION",
      converter = Revision.class,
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

  /** Converts a revision on the command line. */
  static final class Revision implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      if (!text.matches("[1-9][0-9]{0,17}")) {
        throw new TypeConversionException(
            "\"" + text + "\" is not a revision; heddlectl history lists them");
      }
      return Long.parseLong(text);
    }
  }

  @Override
  public Integer call() {
    if (limit < 1) {
      throw usageError("--limit must be at least 1");
    }
    try (var client = connect()) {
      var request = ListHistoryRequest.newBuilder().setBefore(before).setLimit(limit).build();
      var commits = client.northbound().history(request).getCommitsList();
      if (json) {
        commits.forEach(commit -> out().println(RowText.json(commit)));
      } else {
        out().print(new HistoryView(commits).text());
      }
    }
    return 0;
  }
}
