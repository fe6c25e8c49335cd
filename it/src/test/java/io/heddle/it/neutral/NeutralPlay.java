package io.heddle.it.neutral;

import com.google.common.collect.Sets;
import io.heddle.framework.flow.Bits;
import io.heddle.it.neutral.RowEdits.Addition;
import io.heddle.model.MemoryStore;
import io.heddle.packets.Script;
import io.heddle.packets.TestScene;
import io.heddle.v1.NbGlobal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Plays a {@link Baseline} again with a drawn combination of neutral options, and switches some of
 * them between packets. Each packet must have the same {@link Fate}.
 */
final class NeutralPlay {
  private static final Path FAILURES = Path.of("target", "neutral");
  private static final Pattern PING = Pattern.compile("echo id \\d+");

  private final Baseline baseline;
  private final Random random;
  private final List<NeutralOption> options;
  private final TestScene scene = new TestScene(new MemoryStore(), TestScene.Witness.NOBODY);
  private final List<String> lines = new ArrayList<>();

  /** The options that are on, with what they have added to rows. */
  private final Map<NeutralOption, Set<Addition>> on = new EnumMap<>(NeutralOption.class);

  private final Set<Set<NeutralOption>> pairs = new HashSet<>();

  /** The next hop of each connection that has equal ones. */
  private final Map<String, Bits> nextHops = new HashMap<>();

  private final Exceptions exceptions = new Exceptions();

  private NeutralPlay(Baseline baseline, long seed, Set<NeutralOption> wanted) {
    this.baseline = baseline;
    // Neighbouring seeds begin with nearly the same numbers.
    this.random = new Random(new Random(seed).nextLong());
    this.options = wanted.stream().filter(option -> Exceptions.suit(option, baseline)).toList();
    scene.chooseBy(baseline.hashes());
  }

  /**
   * Plays on the tracer. A failure leaves its packet file in {@code it/target/neutral}.
   *
   * @param switches about how often options are switched
   */
  static NeutralPlay of(Baseline baseline, long seed, int switches, Set<NeutralOption> options)
      throws IOException {
    var play = new NeutralPlay(baseline, seed, options);
    try {
      play.play(switches);
      return play;
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(
          "%s:%d with %s: %s".formatted(play.save(seed), play.lines.size(), play.on.keySet(), e),
          e);
    }
  }

  /** The packet file with the commands for the options, and the tracer's results. */
  Script script() {
    return Script.parse(baseline.script().path(), lines);
  }

  /** Writes the packet file, and returns its path. */
  Path save(long seed) throws IOException {
    var name = seed + "-" + Script.name(baseline.script().path()).replace(".packets", "");
    var file = Files.createDirectories(FAILURES).resolve(name + ".packets");
    return Files.write(file, lines).toAbsolutePath();
  }

  /** The pairs of options that rows had together while a packet was sent. */
  Set<Set<NeutralOption>> pairs() {
    return pairs;
  }

  private void play(int switches) {
    options.stream().filter(any -> random.nextBoolean()).forEach(this::toggle);
    int packets = baseline.invalid().size();
    int sent = 0;
    boolean changed = true;
    for (var entry : baseline.script().entries()) {
      if (entry.sends()) {
        if (sent > 0 && random.nextInt(packets) < switches) {
          options.stream().filter(any -> random.nextInt(3) == 0).forEach(this::toggle);
          changed = true;
        }
        if (changed) {
          apply();
        }
        changed = false;
        send(entry, baseline.invalid().get(sent++));
      } else {
        change(entry.command());
        changed |= !entry.asks();
      }
    }
  }

  private void change(String command) {
    if (command.startsWith("row NbGlobal")
        && scene.snapshot().values(NbGlobal.class).anyMatch(NeutralPlay::isOfOptions)) {
      perform("delete NbGlobal");
    }
    if (command.matches("(set|delete) Acl .*options.*")
        && on.containsKey(NeutralOption.LOGS_AND_COUNTERS)) {
      // The command finds its row by the whole map.
      remove(on.get(NeutralOption.LOGS_AND_COUNTERS));
    }
    perform(command);
  }

  private static boolean isOfOptions(NbGlobal row) {
    return row.containsExternalIds(RowEdits.MARK);
  }

  private void toggle(NeutralOption option) {
    if (option == NeutralOption.DATAPATH_HASH) {
      nextHops.clear();
    }
    var added = on.remove(option);
    exceptions.switched(option, added == null);
    if (added == null) {
      on.put(option, new LinkedHashSet<>());
    } else {
      remove(added);
    }
  }

  private void remove(Set<Addition> added) {
    added.forEach(addition -> perform("remove", addition));
    added.clear();
  }

  /** Gives the options to all rows that lack them, such as new ones. */
  private void apply() {
    on.forEach(
        (option, added) -> {
          RowEdits edits;
          do {
            edits = new RowEdits(scene.snapshot(), baseline.refusing());
            option.addTo(edits);
            edits.creations().forEach(this::perform);
            edits.additions().forEach(addition -> perform("add", addition));
            added.addAll(edits.additions());
          } while (!edits.creations().isEmpty());
        });
    var effective = Sets.filter(on.keySet(), option -> !on.get(option).isEmpty());
    if (effective.size() > 1) {
      Sets.combinations(effective, 2).forEach(pair -> pairs.add(Set.copyOf(pair)));
    }
  }

  private void send(Script.Entry entry, boolean invalid) {
    var fate = Fate.of(perform(entry.command()));
    boolean marked = on.containsKey(NeutralOption.DSCP);
    var expected = Fate.of(entry.expected()).text(marked);
    boolean excused = exceptions.cover(entry.packet(), invalid, scene.snapshot());
    if (!excused && !fate.text(marked).equals(expected)) {
      throw new AssertionError(
          "%s%n  is  %s%n  not %s".formatted(entry.command(), fate.text(marked), expected));
    }
    for (var output : fate.outputs()) {
      output.nextHop().ifPresent(hop -> keepsTo(hop, output));
    }
  }

  private void keepsTo(Bits hop, Fate.Output output) {
    var connection =
        DrawnHashes.ends(output.packet())
            + PING.matcher(output.packet().toString()).results().map(MatchResult::group).toList();
    if (!nextHops.computeIfAbsent(connection, any -> hop).equals(hop)) {
      throw new AssertionError("the connection has changed its next hop: " + output);
    }
  }

  private void perform(String verb, Addition addition) {
    addition.command(verb, scene.snapshot()).ifPresent(this::perform);
  }

  private List<String> perform(String command) {
    lines.add(command);
    var answer = scene.perform(command);
    if (command.startsWith("send ") || command.equals("problems")) {
      lines.add("----");
      lines.addAll(answer);
    }
    return answer;
  }
}
