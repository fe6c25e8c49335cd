package io.heddle.console;

import com.google.gson.JsonObject;
import io.heddle.model.activity.Readiness;
import io.heddle.model.cluster.Cluster;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.PlanHashes;
import io.heddle.model.progress.Progress;
import io.heddle.model.store.Store;
import io.heddle.northbound.view.RowJson;
import io.heddle.northbound.view.StatusText;
import io.heddle.northbound.view.Terminal;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.lifecycle.Service;

/**
 * {@code heddle:status}. It also works while services are missing. Its exit status tells scripts
 * whether Heddle is ready.
 */
@Service
@Command(
    scope = "heddle",
    name = "status",
    description = "Shows whether Heddle works, and its newest revision")
public final class Status extends QueryCommand {
  private static final long PATIENCE_MILLIS = 1_000;
  private static final List<String> UNWATCHED = List.of("the readiness check is not running");

  @Override
  Answer answer() {
    var lacking =
        ServiceLookup.find(context(), Readiness.class).map(Readiness::lacking).orElse(UNWATCHED);
    var answer = new JsonObject();
    answer.addProperty("ready", lacking.isEmpty());
    answer.add("lacking", RowJson.strings(lacking));
    answer.addProperty("version", context().getBundle().getVersion().toString());
    answer.addProperty("uptime_seconds", ManagementFactory.getRuntimeMXBean().getUptime() / 1000);
    ServiceLookup.find(context(), Store.class)
        .ifPresent(store -> answer.addProperty("revision", store.snapshot().revision()));
    ServiceLookup.find(context(), Progress.class)
        .ifPresent(
            progress -> {
              answer.addProperty("compiled_revision", progress.compiled());
              answer.add("plans", plans(progress));
            });
    var members =
        ServiceLookup.find(context(), Cluster.class).map(Cluster::members).orElse(List.of());
    var silent = members.stream().filter(m -> !m.live()).map(Cluster.Member::name).toList();
    if (!members.isEmpty()) {
      answer.addProperty("members", members.size());
      answer.add("silent_members", RowJson.strings(silent));
    }
    ServiceLookup.find(context(), Problems.class)
        .ifPresent(problems -> answer.addProperty("problems", problems.list().size()));
    return new Answer(
        () -> text(answer, lacking, StatusText.members(members.size(), silent, Terminal.CONSOLE)),
        () -> answer,
        lacking.isEmpty() ? Optional.empty() : Optional.of("Heddle is not ready."));
  }

  /**
   * Hashes of the plans; empty if the compiler is busy or missing, or if other members do not
   * report theirs.
   */
  private static JsonObject plans(Progress progress) {
    var hashes =
        progress
            .plans()
            .completeOnTimeout(PlanHashes.NONE, PATIENCE_MILLIS, TimeUnit.MILLISECONDS)
            .exceptionally(closed -> PlanHashes.NONE)
            .join();
    var plans = new JsonObject();
    if (hashes.revision() != 0) {
      plans.addProperty("revision", hashes.revision());
      plans.addProperty("hash", hashes.text());
      var chassis = new JsonObject();
      hashes.chassis().keySet().stream()
          .sorted()
          .forEach(c -> chassis.addProperty(c.toString(), hashes.text(c)));
      plans.add("chassis", chassis);
    }
    return plans;
  }

  private static String text(JsonObject answer, List<String> lacking, String members) {
    var text = new StringBuilder(lacking.isEmpty() ? "Heddle works.\n" : "Heddle does not work:\n");
    lacking.forEach(lack -> text.append("  " + Terminal.CONSOLE.oneLine(lack) + "\n"));
    text.append("version   %s\n".formatted(value(answer, "version")));
    text.append(
        "up for    %s\n".formatted(StatusText.uptime(answer.get("uptime_seconds").getAsLong())));
    text.append(
        "revision  %s, compiled %s\n"
            .formatted(value(answer, "revision"), value(answer, "compiled_revision")));
    if (answer.get("plans") instanceof JsonObject plans && plans.has("hash")) {
      text.append(
          "plan      %s of revision %s\n"
              .formatted(value(plans, "hash"), value(plans, "revision")));
    }
    return text + members + "problems  %s\n".formatted(value(answer, "problems"));
  }

  /** Empty if the service that has the value is missing. */
  private static String value(JsonObject object, String member) {
    return object.has(member) ? object.get(member).getAsString() : "";
  }
}
