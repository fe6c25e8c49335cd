package io.heddle.northbound.client;

import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.view.DifferenceView;
import io.heddle.v1.api.DiffRequest;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** Shows the rows that a commit changed, or that differ between two revisions. */
@Command(
    name = "diff",
    description = "Shows what one commit changed, or what changed between two revisions.")
final class DiffCommand extends Subcommand {

  @Parameters(
      index = "0",
      paramLabel = "REVISION",
      converter = HistoryCommand.Revision.class,
      description = "the commit, or the revision to compare from")
  private long revision;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "TO",
      description = "the revision to compare with, or latest")
  private Optional<String> to;

  @Option(names = "--json", description = "print the difference as JSON")
  private boolean json;

  @Override
  public Integer call() {
    var request = DiffRequest.newBuilder().setRevision(revision);
    try {
      to.ifPresent(
          text ->
              request.setTo(
                  text.equals("latest") ? 0 : new HistoryCommand.Revision().convert(text)));
    } catch (TypeConversionException e) {
      throw usageError(e.getMessage());
    }
    try (var client = connect()) {
      var difference = client.northbound().diff(request.build());
      out().print(json ? RowText.json(difference) + "\n" : new DifferenceView(difference).text());
    }
    return 0;
  }
}
