package io.heddle.it.compare;

import io.heddle.analysis.reach.Analyzer;
import io.heddle.it.compare.Attempt.Result;
import io.heddle.runtime.Scheduler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Tries connections between all machines of a network, before and after its change, and compares
 * them with guards, traces and the plan.
 *
 * <p>A packet that arrives is a fact, but a missing one may only be late, or wait for a router to
 * find its next hop. So attempts get little time at first, and those that contradict a promise are
 * repeated with much more.
 */
final class Hearing {
  private static final double QUICK_SECONDS = 0.25;
  private static final List<Double> LONGER_SECONDS = List.of(0.5, 1.5, 4.0);

  /** Number of attempts that are traced in a round. Each takes some milliseconds. */
  private static final int TRACES = 120;

  private final GuestLab lab;
  private final GuestTrial trial;
  private final boolean patient;
  private final List<CompletableFuture<List<String>>> disagreements = new ArrayList<>();
  private final Map<String, Integer> counts = new TreeMap<>();

  /**
   * @param counts how many connections, guards, traces and sentences were compared
   */
  record Outcome(List<String> disagreements, Map<String, Integer> counts) {}

  private Hearing(GuestLab lab, GuestTrial trial, boolean patient) {
    this.lab = lab;
    this.trial = trial;
    this.patient = patient;
  }

  /**
   * A late lease, or a late connection before the change, shows only when it is too late to repeat
   * it. So a network with disagreements is built again, and everything gets the longest time.
   */
  static Outcome of(GuestLab lab, GuestTrial trial) throws IOException {
    var quick = new Hearing(lab, trial, false).hold();
    return quick.disagreements().isEmpty() ? quick : new Hearing(lab, trial, true).hold();
  }

  private Outcome hold() throws IOException {
    lab.build(trial);
    var before = lab.snapshot();
    var after = GuestLab.preview(before, trial.change());
    var planning = analyse(analyzer -> analyzer.compare(before, after));
    var addresses = boot();
    var attempts = attempts(addresses);
    var earlier = new LinkedHashMap<Attempt, Result>();
    connect(attempts, QUICK_SECONDS, earlier);
    var report = planning.join();
    var plan = new PlanPromises(trial, report, before, after);
    count("truncated plans", report.getTruncated() ? 1 : 0);
    count("examples of plans", plan.examples(false).size());
    round(addresses, Map.of(), earlier, plan.examples(false));
    lab.change(trial.change());
    addresses = boot();
    var later = new LinkedHashMap<Attempt, Result>();
    connect(attempts, QUICK_SECONDS, later);
    var promises = new ArrayList<>(plan.examples(true));
    promises.addAll(plan.silence(earlier));
    round(addresses, earlier, later, promises);
    return new Outcome(
        disagreements.stream().flatMap(some -> some.join().stream()).toList(), counts);
  }

  private Map<String, List<String>> boot() throws IOException {
    return lab.boot(patient ? 6 : 2);
  }

  /**
   * @param earlier the results before the change; empty if that is now. Guards and traces are about
   *     the attempts with another result
   * @param results those of the first try; gets those of all further ones
   */
  private void round(
      Map<String, List<String>> addresses,
      Map<Attempt, Result> earlier,
      Map<Attempt, Result> results,
      List<Promise> ofPlan)
      throws IOException {
    var when = earlier.isEmpty() ? "before" : "after";
    var examples = ofPlan.stream().map(Promise::attempt).filter(one -> !results.containsKey(one));
    connect(examples.distinct().toList(), QUICK_SECONDS, results);
    for (double seconds : patient ? LONGER_SECONDS : List.of(QUICK_SECONDS)) {
      connect(
          results.keySet().stream().filter(one -> !results.get(one).connected()).toList(),
          seconds,
          results);
    }
    var news = new LinkedHashMap<>(results);
    news.entrySet().removeAll(earlier.entrySet());
    var traced = new ArrayList<>(news.keySet());
    Collections.shuffle(traced, new Random(trial.seed()));
    var guards = new GuardPromises(trial, lab.snapshot(), news);
    var always = analyse(analyzer -> guards.holding("always-reaches", analyzer));
    var never = analyse(analyzer -> guards.holding("never-reaches", analyzer));
    var traces =
        lab.controller
            .compiler()
            .read(
                network ->
                    new TracePromises(trial, addresses)
                        .of(network, traced.subList(0, Math.min(TRACES, traced.size()))))
            .join();
    var promises = new ArrayList<>(ofPlan);
    promises.addAll(always.join());
    promises.addAll(traces);
    for (double seconds : LONGER_SECONDS) {
      var doubted =
          promises.stream()
              .filter(promise -> !promise.kept().test(results.get(promise.attempt())))
              .map(Promise::attempt)
              .filter(attempt -> !results.get(attempt).connected());
      connect(doubted.distinct().toList(), seconds, results);
    }
    disagreements.add(CompletableFuture.completedFuture(broken(promises, results, when)));
    // No repetition takes an arrival back, so the lab need not wait for these guards.
    disagreements.add(never.thenApply(holding -> broken(holding, results, when)));
    count("attempts", results.size());
    count("connections", (int) results.values().stream().filter(Result::connected).count());
    count("guards", guards.count());
    count("traces", traces.size());
  }

  private static List<String> broken(
      List<Promise> promises, Map<Attempt, Result> results, String when) {
    return promises.stream()
        .filter(promise -> !promise.kept().test(results.get(promise.attempt())))
        .map(
            one ->
                "%s%n    but %s the change, %s %s"
                    .formatted(one.text(), when, one.attempt(), results.get(one.attempt())))
        .toList();
  }

  /** Each question has an analyzer of its own, because the first one gets the most time. */
  private static <V> CompletableFuture<V> analyse(
      Function<Analyzer, CompletableFuture<V>> question) {
    try (var analyzer = new Analyzer(Scheduler.system())) {
      return question.apply(analyzer);
    }
  }

  private void connect(Collection<Attempt> some, double seconds, Map<Attempt, Result> results)
      throws IOException {
    if (!some.isEmpty()) {
      var answers = lab.connect(List.copyOf(some), seconds).iterator();
      for (var attempt : some) {
        results.merge(attempt, answers.next(), Hearing::joined);
      }
    }
  }

  private static Result joined(Result earlier, Result later) {
    var arrivals = new TreeMap<>(earlier.arrivals());
    arrivals.putAll(later.arrivals());
    return new Result(arrivals, later.server(), later.overheard());
  }

  /**
   * From each machine to each address, with a random service, and mostly from its first address.
   */
  private List<Attempt> attempts(Map<String, List<String>> addresses) {
    var random = new Random(trial.seed());
    var all = new ArrayList<Attempt>();
    for (var client : trial.guests()) {
      var services = new LinkedHashMap<String, List<String>>();
      for (var server : trial.guests()) {
        if (!server.equals(client)) {
          server.machine().addresses().forEach(ip -> services.put(ip, List.of("tcp", "udp")));
          global(addresses.get(server.name()))
              .forEach(ip -> services.put(ip, List.of("tcp", "udp")));
        }
      }
      for (var target : trial.targets()) {
        services.put(
            target.address(),
            target
                .protocol()
                .map(one -> List.of(one.name().toLowerCase(Locale.ROOT)))
                .orElse(List.of("tcp", "udp")));
      }
      services.forEach(
          (destination, protocols) -> {
            var family = Subnet.family(destination);
            var own =
                global(addresses.get(client.name())).stream()
                    .filter(ip -> Subnet.family(ip) == family)
                    .toList();
            var source =
                own.size() > 1 && random.nextInt(3) == 0
                    ? own.get(random.nextInt(own.size()))
                    : client.machine().address(family);
            int port =
                protocols.size() == 1 || random.nextInt(4) == 0
                    ? RandomServices.PORT
                    : RandomServices.BACK_END_PORT;
            var protocol = protocols.get(random.nextInt(protocols.size()));
            all.add(
                protocols.size() > 1 && random.nextInt(6) == 0
                    ? new Attempt(client.name(), source, destination, "icmp", 0)
                    : new Attempt(client.name(), source, destination, protocol, port));
          });
    }
    return all;
  }

  private static List<String> global(List<String> addresses) {
    return addresses.stream().filter(address -> !address.startsWith("fe80:")).toList();
  }

  private void count(String what, int more) {
    counts.merge(what, more, Integer::sum);
  }
}
