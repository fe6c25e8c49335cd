package io.heddle.it.compare;

import io.heddle.it.compare.Attempt.Result;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.AccessChange;
import io.heddle.v1.AccessReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The sentences of a plan: their examples must be true, and no change of access may lack one. */
record PlanPromises(GuestTrial trial, AccessReport plan, Snapshot before, Snapshot after) {
  private static final Pattern PACKET =
      Pattern.compile(".* ip6? (\\S+) > (\\S+) (?:(tcp|udp) \\d+ > (\\d+)|icmp echo).*");

  /** The promises of the examples that a VM can send, for the time before or after the change. */
  List<Promise> examples(boolean changed) {
    var promises = new ArrayList<Promise>();
    for (var change : plan.getChangesList()) {
      boolean open = changed == (change.getType() == AccessChange.Type.GAINED);
      var text =
          "plan, %s the change: %s".formatted(changed ? "after" : "before", change.getSentence());
      example(change)
          .map(
              attempt ->
                  new Promise(
                      attempt,
                      text,
                      result ->
                          open
                              ? result.arrivals().keySet().stream().anyMatch(at -> is(at, change))
                              : !result.connected()
                                  || result.overheard()
                                  || !is(result.server(), change)))
          .ifPresent(promises::add);
    }
    return promises;
  }

  /** A sentence does not say which physical network gets a packet for the outside. */
  private boolean is(String guest, AccessChange change) {
    var machine = trial.guest(guest).machine();
    return machine.port().equals(change.getExample().getReceiver())
        || (change.getTo().equals("outside") && machine.isOutside());
  }

  /** Empty also if no machine has the destination address. */
  private Optional<Attempt> example(AccessChange change) {
    var packet = PACKET.matcher(change.getExample().getPacket());
    if (change.getType() == AccessChange.Type.NOT_DECIDED || !packet.matches()) {
      return Optional.empty();
    }
    var source = packet.group(1);
    var destination = packet.group(2);
    boolean exists =
        trial.guests().stream().anyMatch(one -> one.machine().addresses().contains(destination))
            || trial.targets().stream().anyMatch(target -> target.address().equals(destination));
    boolean ping = packet.group(3) == null;
    return trial.guests().stream()
        .filter(one -> exists && one.name().equals(change.getExample().getPort()))
        .filter(one -> one.isFirst(source))
        .filter(one -> !GuardPromises.hasUnknownGateway(trial, one, destination))
        .map(
            one ->
                new Attempt(
                    one.name(),
                    source,
                    destination,
                    ping ? "icmp" : packet.group(3),
                    ping ? 0 : Integer.parseInt(packet.group(4))))
        .findFirst();
  }

  /** A connection between two machines that no sentence names must stay as it was. */
  List<Promise> silence(Map<Attempt, Result> earlier) {
    var promises = new ArrayList<Promise>();
    earlier.forEach(
        (attempt, was) -> {
          var client = trial.guest(attempt.from());
          if (!plan.getTruncated() && (client.isOutside() || client.isFirst(attempt.source()))) {
            promises.add(
                new Promise(
                    attempt,
                    "plan: no sentence, although before the change it " + was,
                    is ->
                        is.server().equals(was.server())
                            || is.overheard()
                            || was.overheard()
                            || (isTold(client, was.server()) && isTold(client, is.server()))));
          }
        });
    return promises;
  }

  private boolean isTold(Guest client, String server) {
    return server.isEmpty()
        || trial.guest(server).end().equals(client.end())
        || plan.getChangesList().stream()
            .anyMatch(one -> has(one.getFrom(), client) && has(one.getTo(), trial.guest(server)));
  }

  private boolean has(String ports, Guest guest) {
    if (guest.isOutside()) {
      return ports.startsWith("outside");
    }
    var names = new ArrayList<>(List.of("port " + guest.name(), "switch " + guest.logicalSwitch()));
    for (var snapshot : List.of(before, after)) {
      GuardPromises.groups(snapshot, guest).forEach(group -> names.add("group " + group));
    }
    return names.contains(ports) || ports.contains(" ports, such as ");
  }
}
