package io.heddle.it.events;

import com.google.common.collect.Sets;
import io.heddle.it.events.Machines.Round;
import io.heddle.it.platform.Cloud;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Compares the rounds that both sites play after one event. It is reached when OVN's paths no
 * longer change, and Heddle has had no fault for some rounds.
 */
final class Verdict {
  private static final int CLEAN_ROUNDS = 2;

  /** A failover moves an address once. Two gateways that announce it do so ten times a second. */
  private static final int FLAPPING = 3;

  private final List<Cloud.Path> paths;
  private final List<Cloud.Path> excused;
  private Optional<Round> before = Optional.empty();
  private List<String> faults = List.of();
  private int clean;

  Verdict(Situation situation) {
    this.paths = situation.paths();
    this.excused = paths.stream().filter(situation::excuses).toList();
  }

  void add(Round ovn, Round heddle) {
    var found = new ArrayList<String>();
    boolean steady = before.filter(last -> last.servers().equals(ovn.servers())).isPresent();
    for (int i = 0; i < paths.size(); i++) {
      var path = paths.get(i);
      var server = heddle.servers().get(i);
      if (works(ovn, i)
          && works(before.orElse(ovn), i)
          && !works(heddle, i)
          && !excused.contains(path)) {
        found.add("works only under OVN: " + text(path));
      } else if (!server.isEmpty() && !works(heddle, i) && !server.equals(ovn.servers().get(i))) {
        found.add(server + " answers: " + text(path));
      }
    }
    Sets.difference(heddle.doubled(), ovn.doubled())
        .forEach(machine -> found.add(machine + " gets packets twice"));
    heddle
        .moves()
        .forEach(
            (mac, moves) -> {
              if (moves >= FLAPPING && !ovn.moves().containsKey(mac)) {
                found.add("the switch sees %s move %d times".formatted(mac, moves));
              }
            });
    clean = found.isEmpty() && steady ? clean + 1 : 0;
    faults = found.isEmpty() && !isReached() ? faults : found;
    before = Optional.of(ovn);
  }

  private boolean works(Round round, int index) {
    var path = paths.get(index);
    return path.allowed() && round.servers().get(index).equals(path.server());
  }

  boolean isReached() {
    return clean >= CLEAN_ROUNDS;
  }

  /** Those of the last round that had any; none once the verdict is reached. */
  List<String> faults() {
    return faults;
  }

  /** The number of paths that work under OVN. */
  long demanded() {
    return IntStream.range(0, paths.size()).filter(i -> works(before.orElseThrow(), i)).count();
  }

  /** The allowed paths that do not work under OVN, and so are not judged. */
  List<String> exempt() {
    return IntStream.range(0, paths.size())
        .filter(i -> paths.get(i).allowed() && !works(before.orElseThrow(), i))
        .mapToObj(i -> text(paths.get(i)))
        .toList();
  }

  static String text(Cloud.Path path) {
    return "%s from %s (%s) to port %d of %s (%s)"
        .formatted(
            path.udp() ? "UDP" : "TCP",
            path.client(),
            path.source(),
            path.port(),
            path.destination(),
            path.server());
  }
}
