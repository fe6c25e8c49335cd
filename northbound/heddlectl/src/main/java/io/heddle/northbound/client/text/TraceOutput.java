package io.heddle.northbound.client.text;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.heddle.northbound.view.RowJson;
import io.heddle.v1.api.LiveHost;
import io.heddle.v1.api.LiveTrace;
import io.heddle.v1.api.TraceResponse;
import io.heddle.v1.api.TraceStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Prints the answers of {@code heddlectl trace}. */
public final class TraceOutput {
  private TraceOutput() {}

  /** The verdict, the steps and what the switches have counted, one line each. */
  public static String text(TraceResponse answer) {
    var lines = new ArrayList<>(verdicts(answer));
    boolean detailed = answer.getPathList().stream().anyMatch(step -> step.getFlowsCount() > 0);
    if (detailed) {
      lines.addAll(withFlows(answer.getPathList()));
    } else {
      answer.getStepsList().forEach(step -> lines.add("  " + step));
    }
    answer.getAssumptionsList().forEach(text -> lines.add("  assumed: " + text));
    if (answer.hasLive()) {
      lines.addAll(hosts(answer.getLive()));
    }
    if (!detailed) {
      answer.getFlows().lines().forEach(lines::add);
    }
    var text = new StringBuilder();
    lines.forEach(line -> text.append(RowText.safe(line)).append('\n'));
    return text.toString();
  }

  /** Each step, followed by the flows that the packet passes until the next one. */
  private static List<String> withFlows(List<TraceStep> path) {
    var lines = new ArrayList<String>();
    boolean reply = false;
    for (var step : path) {
      if (step.getReply() && !reply) {
        lines.add("  the reply:");
      }
      reply = step.getReply();
      lines.add("  " + (step.getHost().isEmpty() ? "" : step.getHost() + ": ") + step.getText());
      step.getFlowsList().forEach(flow -> lines.add("      " + flow));
    }
    return lines;
  }

  /** What prevents the connection comes first. */
  static List<String> verdicts(TraceResponse answer) {
    if (!answer.hasLive()) {
      return List.of(answer.getVerdict());
    }
    var live = answer.getLive().getVerdict();
    return answer.getWorks() && !answer.getLive().getWorks()
        ? List.of(live, "according to the flows, " + answer.getVerdict())
        : List.of(answer.getVerdict(), live);
  }

  private static List<String> hosts(LiveTrace live) {
    var lines = new ArrayList<>(List.of("  the switches:"));
    boolean reply = false;
    for (var host : live.getHostsList()) {
      if (host.getReply() && !reply) {
        lines.add("  the switches, for the reply:");
      }
      reply = host.getReply();
      lines.add("  " + host.getHost() + ": " + summary(host));
      host.getFlowsList().stream()
          .map(
              flow ->
                  flow.getMissing()
                      ? "missing: " + flow.getFlow()
                      : "%s: %s packets, %s of them now"
                          .formatted(
                              flow.getFlow(),
                              Long.toUnsignedString(flow.getPackets()),
                              Long.toUnsignedString(flow.getRecent())))
          .forEach(line -> lines.add("    " + line));
    }
    return lines;
  }

  private static String summary(LiveHost host) {
    if (!host.getFault().isEmpty()) {
      return host.getFault();
    }
    long missing = host.getFlowsList().stream().filter(flow -> flow.getMissing()).count();
    return "%s, %s packets"
        .formatted(
            missing == 0
                ? "all flows"
                : "%d of %d flows missing".formatted(missing, host.getFlowCount()),
            Long.toUnsignedString(host.getPackets()));
  }

  public static String json(TraceResponse answer) {
    var steps = new JsonArray();
    answer.getStepsList().forEach(steps::add);
    var object = new JsonObject();
    object.addProperty("revision", answer.getRevision());
    object.addProperty("works", answer.getWorks());
    object.addProperty("verdict", answer.getVerdict());
    object.add("steps", steps);
    var assumptions = new JsonArray();
    answer.getAssumptionsList().forEach(assumptions::add);
    object.add("assumptions", assumptions);
    object.add("hosts", hosts(answer, false));
    object.add("reply_hosts", hosts(answer, true));
    object.add("path", path(answer.getPathList()));
    object.addProperty("flows", answer.getFlows());
    if (answer.hasLive()) {
      object.add("live", live(answer.getLive()));
    }
    return RowJson.pretty(object);
  }

  /** The hosts on the way, in order. */
  private static JsonArray hosts(TraceResponse answer, boolean reply) {
    var hosts = new JsonArray();
    answer.getPathList().stream()
        .filter(step -> step.getReply() == reply && !step.getHost().isEmpty())
        .map(TraceStep::getHost)
        .distinct()
        .forEach(hosts::add);
    return hosts;
  }

  private static JsonArray path(List<TraceStep> steps) {
    var path = new JsonArray();
    for (var step : steps) {
      var flows = new JsonArray();
      step.getFlowsList().forEach(flows::add);
      var object = new JsonObject();
      object.addProperty("reply", step.getReply());
      object.addProperty("host", step.getHost());
      object.addProperty("kind", step.getKind().name().toLowerCase(Locale.ROOT));
      object.addProperty("text", step.getText());
      if (step.hasRow()) {
        var row = new JsonObject();
        row.addProperty("kind", step.getRow().getKind());
        row.addProperty("uuid", step.getRow().getUuid());
        object.add("row", row);
      }
      object.add("flows", flows);
      path.add(object);
    }
    return path;
  }

  private static JsonObject live(LiveTrace live) {
    var hosts = new JsonArray();
    for (var host : live.getHostsList()) {
      var flows = new JsonArray();
      for (var flow : host.getFlowsList()) {
        var one = new JsonObject();
        one.addProperty("flow", flow.getFlow());
        one.addProperty("missing", flow.getMissing());
        one.addProperty("packets", flow.getPackets());
        one.addProperty("recent", flow.getRecent());
        flows.add(one);
      }
      var object = new JsonObject();
      object.addProperty("host", host.getHost());
      object.addProperty("reply", host.getReply());
      object.addProperty("fault", host.getFault());
      object.addProperty("packets", host.getPackets());
      object.add("flows", flows);
      hosts.add(object);
    }
    var object = new JsonObject();
    object.addProperty("works", live.getWorks());
    object.addProperty("verdict", live.getVerdict());
    object.add("hosts", hosts);
    return object;
  }
}
