package io.heddle.it.compare;

import io.heddle.it.compare.Trial.Round;
import io.heddle.it.packets.SwitchPool;
import io.heddle.northbound.access.CannotListenException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Removes commands from a trial as long as one difference stays, in ever smaller parts. Commands
 * that name a removed row go with it.
 */
final class Shrinking {
  private final List<Machine> machines;
  private final SwitchPool switches;
  private final Difference original;
  private Difference difference;
  private List<List<String>> rounds;

  private Shrinking(Trial trial, Difference difference, SwitchPool switches) {
    this.machines = trial.machines();
    this.switches = switches;
    this.original = difference;
    this.difference = difference;
    this.rounds =
        trial.rounds().stream().limit(difference.round() + 1L).map(Round::commands).toList();
  }

  /** Returns a packet file with Heddle's results, and OVN's in its head. */
  static String of(Trial trial, Difference difference, SwitchPool switches)
      throws IOException, CannotListenException {
    var shrinking = new Shrinking(trial, difference, switches);
    for (int round = difference.round(); round >= 0; round--) {
      shrinking.shrink(round);
    }
    var lines = new ArrayList<String>();
    shrinking.difference.toString().lines().forEach(line -> lines.add("# " + line));
    shrinking.rounds.forEach(lines::addAll);
    lines.addAll(shrinking.difference.packets());
    return String.join("\n", lines) + "\n";
  }

  private void shrink(int round) throws IOException, CannotListenException {
    for (int size = Math.max(1, rounds.get(round).size() / 4); size >= 1; size /= 2) {
      // From the end, where the rows are that no others need.
      for (int end = rounds.get(round).size();
          end > 0;
          end = Math.min(end - size, rounds.get(round).size())) {
        var fewer = new ArrayList<>(rounds.get(round));
        fewer.subList(Math.max(0, end - size), end).clear();
        var candidate = new ArrayList<>(rounds);
        candidate.set(round, fewer);
        attempt(candidate);
      }
    }
  }

  private void attempt(List<List<String>> candidate) throws IOException, CannotListenException {
    var played = new ArrayList<Round>();
    for (var commands : candidate) {
      boolean last = played.size() == original.round();
      played.add(new Round(commands, last ? List.of(original.conversation()) : List.of()));
    }
    var result = Comparison.of(new Trial(machines, played), switches);
    if (result.differences().stream().anyMatch(original::isLike)) {
      difference = result.differences().get(0);
      rounds = result.commands();
    }
  }
}
