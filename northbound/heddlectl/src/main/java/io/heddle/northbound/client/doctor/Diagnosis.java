package io.heddle.northbound.client.doctor;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.view.RowJson;
import io.heddle.northbound.view.SafeText;
import io.heddle.v1.api.MemberStatus;
import io.heddle.v1.api.ProblemMessage;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The results of the checks, with the members' problems among their findings. */
record Diagnosis(Map<Check, Result> results, List<String> unexamined) {
  /** Maximum number of findings of one check in the text. */
  private static final int SHOWN = 10;

  static Diagnosis of(Evidence evidence, Collection<Check> skipped) {
    var results = new EnumMap<Check, Result>(Check.class);
    for (var check : Check.values()) {
      var own = run(check, evidence);
      var problems =
          evidence.problems().stream()
              .filter(
                  problem ->
                      problem.getImpact() != ProblemMessage.Impact.NOTICE
                          && Check.of(problem) == check)
              .map(Finding::of);
      results.put(
          check,
          new Result(own.summary(), Stream.concat(own.findings().stream(), problems).toList()));
    }
    skipped.forEach(results::remove);
    var described = evidence.installations().keySet();
    var names = evidence.cluster().getMembersList().stream().map(MemberStatus::getName);
    return new Diagnosis(results, names.filter(name -> !described.contains(name)).toList());
  }

  private static Result run(Check check, Evidence evidence) {
    var cluster = new ClusterChecks(evidence);
    var members = new MemberChecks(evidence);
    Function<Supplier<Result>, Result> ifDescribed =
        result ->
            evidence.installations().isEmpty()
                ? new Result("not examined", List.of())
                : result.get();
    return switch (check) {
      case MAJORITY -> cluster.majority();
      case TLS -> ifDescribed.apply(members::tls);
      case CLOCKS -> ifDescribed.apply(members::clocks);
      case DISK -> ifDescribed.apply(members::disk);
      case BACKUPS -> ifDescribed.apply(members::backups);
      case HEAP -> ifDescribed.apply(members::heap);
      case VERSIONS -> cluster.versions();
      case HOSTS -> cluster.hosts();
      case FLOWS -> new HostSoftwareChecks(evidence).flows();
      case KERNEL -> new HostSoftwareChecks(evidence).kernel();
      case MTU -> cluster.mtu();
      case TUNNELS -> new Result("none is known to lose its probes", List.of());
      case LEASES -> Leases.check(evidence.dhcp());
      case PROBLEMS -> new Result("no others", List.of());
    };
  }

  int count() {
    return results.values().stream().mapToInt(result -> result.findings().size()).sum();
  }

  String text() {
    var text = new StringBuilder();
    results.forEach(
        (check, result) -> {
          var findings = result.findings();
          if (findings.isEmpty()) {
            text.append(line("ok", check, result.summary()));
          }
          for (var finding : findings.stream().limit(SHOWN).toList()) {
            text.append(line("FAIL", check, finding.subject() + ": " + finding.fault()));
            text.append(line("", "", "remedy: " + finding.remedy()));
          }
          if (findings.size() > SHOWN) {
            text.append(
                line("FAIL", check, (findings.size() - SHOWN) + " more, which --json lists"));
          }
        });
    if (!unexamined.isEmpty()) {
      text.append(RowText.safe("Not examined: " + String.join(", ", unexamined))).append(".\n");
    }
    return text
        + (count() == 0 ? "No findings." : count() == 1 ? "1 finding." : count() + " findings.")
        + "\n";
  }

  String json() {
    var passed = new JsonObject();
    var findings = new JsonArray();
    results.forEach(
        (check, result) -> {
          if (result.findings().isEmpty()) {
            passed.addProperty(check.toString(), result.summary());
          }
          for (var finding : result.findings()) {
            var one = new JsonObject();
            one.addProperty("check", check.toString());
            one.addProperty("subject", finding.subject());
            one.addProperty("fault", finding.fault());
            one.addProperty("remedy", finding.remedy());
            findings.add(one);
          }
        });
    var all = new JsonObject();
    all.add("findings", findings);
    all.add("passed", passed);
    all.add("unexamined", RowJson.strings(unexamined));
    return all + "\n";
  }

  private static String line(String verdict, Object check, String text) {
    return "%-4s  %-8s  %s\n".formatted(verdict, check, SafeText.oneLine(text));
  }
}
