package io.heddle.northbound.client.text;

import io.heddle.northbound.view.TextTable;
import io.heddle.v1.api.MigrationReport;
import io.heddle.v1.api.MigrationStatus;
import io.heddle.v1.api.ProblemMessage;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The output of the commands {@code migrate} and {@code export}. */
public final class MigrationText {
  private MigrationText() {}

  public static String status(MigrationStatus status) {
    if (status.getState().equals("none")) {
      return "There is no migration.\n";
    }
    var text = new StringBuilder();
    line(text, "State:       " + status.getState());
    line(text, "Northbound:  " + status.getNorthbound());
    line(text, "Southbound:  " + status.getSouthbound());
    line(text, "Rows:        " + status.getRows());
    if (!status.getFault().isEmpty()) {
      line(text, "Fault:       " + status.getFault());
    }
    var table = new TextTable("HOST", "CONTROLLER", "PORTS", "ADDRESS", "HOSTNAME");
    for (var host : status.getHostsList()) {
      table.add(
          host.getName(),
          host.getState(),
          String.valueOf(host.getPorts()),
          host.getAddress(),
          host.getHostname());
    }
    return text + (status.getHostsCount() == 0 ? "" : "\n" + table.text());
  }

  public static String report(MigrationReport report) {
    var text = new StringBuilder();
    if (report.getObstaclesCount() > 0) {
      section(text, "prevents the migration", report.getObstaclesList());
    }
    text.append(byImpact(report.getDifferencesList()));
    long notices =
        report.getDifferencesList().stream()
            .filter(p -> p.getImpact() == ProblemMessage.Impact.NOTICE)
            .count();
    line(
        text,
        "Checked %d rows (schema %s)%s. Obstacles: %d, problems: %d, notices: %d."
            .formatted(
                report.getRows(),
                report.getSchema(),
                report.hasHosts() ? " and " + report.getHosts() + " hosts" : "",
                report.getObstaclesCount(),
                report.getDifferencesCount() - notices,
                notices));
    if (!report.hasHosts()) {
      line(text, "To check the hosts too, add the southbound database.");
    }
    return text.toString();
  }

  /** Returns one section for each impact, each with an empty line at its end. */
  public static String byImpact(List<ProblemMessage> problems) {
    var text = new StringBuilder();
    problems.stream()
        .collect(
            Collectors.groupingBy(ProblemMessage::getImpact, TreeMap::new, Collectors.toList()))
        .forEach((impact, some) -> section(text, impact.name().toLowerCase(Locale.ROOT), some));
    return text.toString();
  }

  private static void section(StringBuilder text, String heading, List<ProblemMessage> problems) {
    line(text, heading + ":");
    problems.forEach(
        p -> line(text, "  " + p.getKind() + " " + p.getName() + ": " + p.getMessage()));
    text.append('\n');
  }

  private static void line(StringBuilder text, String line) {
    text.append(RowText.safe(line)).append('\n');
  }
}
