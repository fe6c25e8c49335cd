package io.heddle.northbound.client;

import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.view.ProblemsView;
import io.heddle.v1.api.ProblemMessage;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lists problems that prevent the network from working as configured. */
@Command(
    name = "problems",
    description = {
      "Lists problems that keep the network from working as configured, the most severe first.",
      "Impact: security (traffic passes that should not), outage (a host or many ports), failure"
          + " (one port, rule or service), degraded (limits or ignored settings), notice."
    })
final class ProblemsCommand extends Subcommand {

  @Option(names = "--json", description = "print one problem per line, as JSON")
  private boolean json;

  @Override
  public Integer call() {
    try (var client = connect()) {
      var problems = client.northbound().problems();
      if (json) {
        problems.forEach(problem -> out().println(RowText.json(problem)));
      } else {
        var lines = problems.stream().map(ProblemsCommand::line).toList();
        out().print(new ProblemsView(lines).text());
      }
    }
    return 0;
  }

  private static ProblemsView.Line line(ProblemMessage problem) {
    var impact =
        problem.getImpactValue() == 0 ? "" : problem.getImpact().name().toLowerCase(Locale.ROOT);
    return new ProblemsView.Line(
        problem.getKind(), problem.getName(), problem.getMessage(), impact);
  }
}
