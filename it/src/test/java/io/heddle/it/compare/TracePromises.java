package io.heddle.it.compare;

import com.google.common.collect.Maps;
import io.heddle.analysis.explain.Explainer;
import io.heddle.analysis.explain.Explanation;
import io.heddle.analysis.explain.Question;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.compiler.Network;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The verdicts of {@code heddlectl trace}. A verdict promises nothing if the machines contradict an
 * assumption that it prints.
 *
 * @param addresses those that each machine has
 */
record TracePromises(GuestTrial trial, Map<String, List<String>> addresses) {
  private static final int WORKERS = 3;
  private static final Pattern RECEIVER = Pattern.compile(".* reaches \\S+ \\(port (\\S+),.*");
  private static final Pattern ROUTE_BACK =
      Pattern.compile(".* physical network (\\S+) .* has a route to ([0-9a-f.:]+).*");
  private static final String UNHEARD = "\\S+ does not know that MAC address from other packets";

  List<Promise> of(Network network, Collection<Attempt> attempts) {
    var snapshot = network.snapshot();
    var plans = Maps.toMap(network.chassis(), chassis -> network.plan(chassis).toList());
    var fabric = TracedNetwork.of(snapshot, plans::get);
    var promises = new ArrayList<CompletableFuture<Optional<Promise>>>();
    var workers = Executors.newFixedThreadPool(WORKERS);
    for (var attempt : attempts) {
      var client = trial.guest(attempt.from());
      if (client.listed()
          && client.isFirst(attempt.source())
          && !addresses.get(client.name()).contains(attempt.destination())) {
        var protocol = Question.Protocol.valueOf(attempt.protocol().toUpperCase(Locale.ROOT));
        var question =
            new Question(client.name(), attempt.destination(), protocol, attempt.port(), 0);
        promises.add(
            CompletableFuture.supplyAsync(
                () -> promise(attempt, Explainer.withoutSteps(snapshot, fabric, question)),
                workers));
      }
    }
    workers.shutdown();
    return promises.stream().flatMap(one -> one.join().stream()).toList();
  }

  private Optional<Promise> promise(Attempt attempt, Explanation trace) {
    var text = "trace: " + trace.verdict() + "; assumed: " + trace.assumptions();
    var route = ROUTE_BACK.matcher(trace.verdict());
    if (!trace.assumptions().stream().allMatch(this::isTrue)) {
      return Optional.empty();
    } else if (route.matches()) {
      boolean routed = outside(route.group(1)).machine().nextHop(route.group(2)).isPresent();
      return Optional.of(new Promise(attempt, text, result -> result.connected() == routed));
    } else if (!trace.works()) {
      boolean unheard = trace.assumptions().stream().anyMatch(one -> one.matches(UNHEARD));
      return Optional.of(
          new Promise(
              attempt,
              text,
              result ->
                  !result.connected() || lacksRow(result) || (unheard && result.overheard())));
    }
    var receiver = RECEIVER.matcher(trace.verdict());
    Predicate<Attempt.Result> kept =
        receiver.matches()
            ? result -> result.server().equals(receiver.group(1))
            : Attempt.Result::connected;
    return Optional.of(new Promise(attempt, text, kept));
  }

  /** A trace finds no VM by an address that is in no row. */
  private boolean lacksRow(Attempt.Result result) {
    var server = trial.guest(result.server());
    return !server.isOutside()
        && (!server.listed()
            || !server.machine().addresses().contains(result.arrivals().get(server.name())));
  }

  private boolean isTrue(String assumption) {
    Map<String, Predicate<Matcher>> known =
        Map.of(
            "(\\S+) has the gateway (\\S+), .*",
            words ->
                trial.guest(words.group(1)).machine().routes().stream()
                    .anyMatch(route -> route.via().equals(Optional.of(words.group(2)))),
            "(\\S+) is in the subnet of (\\S+)",
            words ->
                trial
                    .guest(words.group(2))
                    .machine()
                    .nextHop(words.group(1))
                    .equals(Optional.of(words.group(1))),
            "(\\S+) has the address (\\S+), which its row lacks",
            words -> addresses.get(words.group(1)).contains(words.group(2)),
            "a machine without a row has the address (\\S+)",
            words ->
                trial.guests().stream()
                    .anyMatch(one -> !one.listed() && one.isFirst(words.group(1))),
            "(\\S+) answers, and the physical network (\\S+) returns .*",
            words -> outside(words.group(2)).machine().addresses().contains(words.group(1)),
            "\\S+ sends its replies back by the way of the packet",
            words -> false,
            UNHEARD,
            words -> true);
    for (var entry : known.entrySet()) {
      var words = Pattern.compile(entry.getKey()).matcher(assumption);
      if (words.matches()) {
        return !assumption.contains(" network vlans ") && entry.getValue().test(words);
      }
    }
    throw new AssertionError("an unknown assumption: " + assumption);
  }

  private Guest outside(String network) {
    return trial.guests().stream()
        .filter(one -> one.isOutside() && one.logicalSwitch().equals(network))
        .findFirst()
        .orElseThrow();
  }
}
