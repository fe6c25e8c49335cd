package io.heddle.northbound.view;

import io.heddle.model.change.ChangeLimits;
import io.heddle.model.observation.Traffic;
import io.heddle.v1.AccessChange;
import io.heddle.v1.ChangePlan;
import io.heddle.v1.GuardResult;
import io.heddle.v1.HostFlows;
import io.heddle.v1.PlannedProblem;
import java.util.ArrayList;
import java.util.List;

/**
 * The command {@code plan}.
 *
 * @param withRows whether a plan of resources also lists their rows
 */
public record PlanView(ChangePlan plan, boolean withRows) {
  public boolean changesRows() {
    return !new DifferenceView(plan.getDifference()).isEmpty();
  }

  /** Whether others have given access to the owner's ports, which the commit would not undo. */
  public boolean hasAddedAccess() {
    return plan.getAddedAccessCount() > 0;
  }

  /** Whether a guard or the observed connections would refuse the commit. */
  public boolean isRefused() {
    return breaksGuard() || plan.getTraffic().getRefuses();
  }

  private boolean breaksGuard() {
    return plan.getAccess().getGuardsList().stream().anyMatch(GuardResult::getRefuses);
  }

  public String text() {
    var lines = new ArrayList<String>();
    if (changesRows()) {
      section("Resources", new DifferenceView(plan.getResources()).lines(), lines);
      if (withRows || !plan.hasResources()) {
        section("Rows", new DifferenceView(plan.getDifference()).lines(), lines);
      }
      section("New problems", problems(plan.getNewProblemsList()), lines);
      section("Resolved problems", problems(plan.getResolvedProblemsList()), lines);
      section("Flows", plan.getHostsList().stream().map(PlanView::flows).toList(), lines);
      section("BGP", routes(), lines);
      var access = AccessView.lines(plan.getAccess());
      section(
          "Access", access.isEmpty() ? List.of("No port gains or loses access.") : access, lines);
      section("Observed connections", traffic(), lines);
    }
    section("Rows of other clients that refer to these rows, and stay", foreign(), lines);
    section(
        "Access that others have added without consent, and that stays",
        plan.getAddedAccessList(),
        lines);
    section(
        "Notes",
        plan.getNotesList().stream().filter(note -> !note.startsWith("removes ")).toList(),
        lines);
    lines.add(summary());
    return DifferenceView.join(lines);
  }

  private static void section(String heading, List<String> content, List<String> lines) {
    if (!content.isEmpty()) {
      lines.add(heading + ":");
      content.forEach(line -> lines.add("  " + line));
      lines.add("");
    }
  }

  private List<String> problems(List<PlannedProblem> problems) {
    var lines = new ArrayList<String>();
    problems.forEach(
        p ->
            lines.add(
                "%s %s: %s (%s)"
                    .formatted(p.getKind(), p.getName(), p.getMessage(), p.getImpact())));
    if (plan.getProblemsTruncated() && problems.size() == ChangeLimits.LISTED_PROBLEMS) {
      lines.add("The list ends at its limit.");
    }
    return lines;
  }

  /** Without samples, only a plan that takes access away mentions their lack. */
  private List<String> traffic() {
    var traffic = plan.getTraffic();
    boolean wanted =
        traffic.getObserved() > 0
            || traffic.getRefuses()
            || Traffic.isOn(traffic.getBasis())
            || plan.getAccess().getChangesList().stream()
                .anyMatch(change -> change.getType() == AccessChange.Type.LOST);
    return wanted ? TrafficView.lines(traffic) : List.of();
  }

  private List<String> foreign() {
    var rows = plan.getForeignRows();
    var lines = new ArrayList<String>();
    for (var row : rows.getRowsList()) {
      var name = row.getName().isEmpty() ? row.getUuid() + " " + row.getSummary() : row.getName();
      lines.add((row.getKind() + " " + name).strip());
    }
    if (rows.getAdded() > lines.size()) {
      lines.add("In all, %d rows.".formatted(rows.getAdded()));
    }
    return lines;
  }

  private List<String> routes() {
    var routes = plan.getRoutes();
    var lines = new ArrayList<String>();
    routes.getFirstAnnouncedList().forEach(route -> lines.add("+ " + route));
    routes.getFirstWithdrawnList().forEach(route -> lines.add("- " + route));
    if (lines.size() < routes.getAnnounced() + routes.getWithdrawn()) {
      lines.add(
          "In all, %d announced and %d withdrawn."
              .formatted(routes.getAnnounced(), routes.getWithdrawn()));
    }
    return lines;
  }

  private static String flows(HostFlows host) {
    return host.getChassis() + ": " + host.getAdded() + " added, " + host.getRemoved() + " removed";
  }

  private String summary() {
    var start =
        "Plan"
            + (plan.getOwner().isEmpty() ? "" : " for owner " + plan.getOwner())
            + " at revision "
            + plan.getRevision()
            + ": ";
    if (!changesRows()) {
      return start
          + (plan.hasForeignRows() || hasAddedAccess()
              ? "its own rows stay as they are, but other clients have added to them."
              : "no changes.");
    }
    var rows = plan.hasResources() ? plan.getResources() : plan.getDifference();
    int hosts = plan.getHostsCount();
    return start
        + "%d to add, %d to change, %d to delete; other flows on %d %s."
            .formatted(
                rows.getAdded(),
                rows.getChanged(),
                rows.getDeleted(),
                hosts,
                hosts == 1 ? "host" : "hosts")
        + (breaksGuard() ? " A guard refuses it." : "")
        + (plan.getTraffic().getRefuses() ? " --keep-observed refuses it." : "");
  }
}
