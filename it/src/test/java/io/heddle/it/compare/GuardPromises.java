package io.heddle.it.compare;

import io.heddle.analysis.reach.Analyzer;
import io.heddle.framework.flow.Family;
import io.heddle.it.compare.Attempt.Result;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.Guard;
import io.heddle.v1.GuardResult;
import io.heddle.v1.GuardResult.Verdict;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Writes the guards that real connections contradict, and finds those that hold nevertheless. */
final class GuardPromises {
  private final GuestTrial trial;
  private final Snapshot snapshot;
  private final Random random;
  private final Map<Guard, List<Promise>> guards = new LinkedHashMap<>();

  GuardPromises(GuestTrial trial, Snapshot snapshot, Map<Attempt, Result> results) {
    this.trial = trial;
    this.snapshot = snapshot;
    this.random = new Random(trial.seed());
    results.forEach(
        (attempt, result) -> {
          result.arrivals().forEach((at, address) -> never(attempt, trial.guest(at), address));
          trial.guests().stream()
              .filter(server -> !server.name().equals(result.server()) && isDue(attempt, server))
              .filter(server -> !leavesElsewhere(result, server))
              .forEach(server -> always(attempt, server));
        });
  }

  int count() {
    return guards.size();
  }

  /** The promises of the guards with a rule that hold. */
  CompletableFuture<List<Promise>> holding(String rule, Analyzer analyzer) {
    var all = guards.keySet().stream().filter(guard -> guard.getRule().equals(rule)).toList();
    var rows = new ArrayList<Guard>();
    all.forEach(guard -> rows.add(guard.toBuilder().setName("" + rows.size()).build()));
    var guarded =
        StateMachine.preview(snapshot, Edit.transaction(rows.stream().map(Edit::put).toList()));
    return analyzer
        .guards(guarded.snapshot())
        .thenApply(
            results -> {
              if (results.size() != all.size()) {
                throw new AssertionError("the guards were refused: " + guarded.outcome());
              }
              return promises(all, results);
            });
  }

  private List<Promise> promises(List<Guard> all, List<GuardResult> results) {
    return results.stream()
        .filter(result -> result.getVerdict() == Verdict.HOLDS)
        .flatMap(
            result ->
                guards.get(all.get(Integer.parseInt(result.getGuard()))).stream()
                    .map(
                        one ->
                            new Promise(
                                one.attempt(), "holds: " + result.getStatement(), one.kept())))
        .toList();
  }

  /** A packet for another address only passes a physical router. */
  private void never(Attempt attempt, Guest receiver, String address) {
    var sender = trial.guest(attempt.from());
    if (sender.end().equals(receiver.end())
        || (receiver.isOutside() && !receiver.machine().addresses().contains(address))) {
      return;
    }
    Predicate<Result> kept = result -> !result.arrivals().containsKey(receiver.name());
    var exact = guard("never-reaches", sender.end(), receiver.end(), attempt);
    boolean own = !sender.isOutside() && sender.listed() && sender.isFirst(attempt.source());
    exact.setIgnoreSpoofing(own && random.nextBoolean());
    add(exact.clone().addVia(attempt.destination()), attempt, kept);
    if (random.nextInt(3) == 0) {
      add(exact.setFrom(wider(sender)).setTo(wider(receiver)), attempt, kept);
    }
  }

  private String wider(Guest guest) {
    var ends = new ArrayList<>(List.of(guest.end()));
    if (!guest.isOutside()) {
      ends.add("switch:" + guest.logicalSwitch());
      groups(snapshot, guest).forEach(group -> ends.add("group:" + group));
    }
    return ends.get(random.nextInt(ends.size()));
  }

  static List<String> groups(Snapshot snapshot, Guest guest) {
    return snapshot.index(LogicalSwitchPort.class, "name", guest.name()).stream()
        .flatMap(uuid -> snapshot.get(LogicalSwitchPort.class, uuid).stream())
        .flatMap(port -> port.getPortGroupsList().stream())
        .flatMap(uuid -> snapshot.get(PortGroup.class, UUID.fromString(uuid)).stream())
        .map(PortGroup::getName)
        .toList();
  }

  /** Whether {@code always-reaches} between the two machines is about this attempt. */
  private boolean isDue(Attempt attempt, Guest server) {
    var client = trial.guest(attempt.from());
    var address = attempt.destination();
    boolean translated =
        trial.targets().stream()
            .filter(target -> target.address().equals(address))
            .anyMatch(target -> target.server().orElseThrow().name().equals(server.name()));
    boolean own =
        server.isOutside()
            ? server.machine().addresses().contains(address)
            : server.isFirst(address);
    return !client.end().equals(server.end())
        && (client.isOutside()
            ? translated && isAtItsNetwork(client, address)
            : client.isFirst(attempt.source()) && (own || translated))
        && !hasUnknownGateway(trial, client, address)
        && !hasUnknownGateway(trial, server, attempt.source());
  }

  /** The physical networks of the test are not connected, although a guard may assume that. */
  private boolean leavesElsewhere(Result result, Guest server) {
    return server.isOutside()
        && result.arrivals().keySet().stream()
            .map(trial::guest)
            .anyMatch(other -> other.isOutside() && !other.equals(server));
  }

  private boolean isAtItsNetwork(Guest outside, String address) {
    return outside.machine().nextHop(address).isPresent();
  }

  /** In a provider network, no row names the IPv6 gateway of a VM, which is the physical router. */
  static boolean hasUnknownGateway(GuestTrial trial, Guest guest, String peer) {
    return !guest.isOutside()
        && Subnet.family(peer) == Family.IPV6
        && guest.machine().nextHop(peer).filter(peer::equals).isEmpty()
        && trial.guests().stream()
            .anyMatch(one -> one.isOutside() && one.logicalSwitch().equals(guest.logicalSwitch()));
  }

  private void always(Attempt attempt, Guest server) {
    var guard = guard("always-reaches", trial.guest(attempt.from()).end(), server.end(), attempt);
    if (server.isOutside() || !server.isFirst(attempt.destination()) || random.nextBoolean()) {
      guard.addVia(attempt.destination());
    }
    add(guard, attempt, result -> result.server().equals(server.name()));
  }

  private static Guard.Builder guard(String rule, String from, String to, Attempt attempt) {
    return Guard.newBuilder().setRule(rule).setFrom(from).setTo(to).setMatch(attempt.match());
  }

  private void add(Guard.Builder guard, Attempt attempt, Predicate<Result> kept) {
    guards
        .computeIfAbsent(guard.build(), any -> new ArrayList<>())
        .add(new Promise(attempt, "", kept));
  }
}
