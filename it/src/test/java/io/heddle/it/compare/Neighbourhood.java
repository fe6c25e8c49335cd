package io.heddle.it.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Stage;
import io.heddle.it.neutral.Watching;
import io.heddle.it.packets.PacketPlayer;
import io.heddle.openflow.wire.ListenException;
import io.heddle.packets.Script;
import io.heddle.runtime.Threshold;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The judge of isolation. Two bystanders share a random network with other tenants, who commit
 * {@link Misdeeds}. After each one, the bystanders continue their {@link Habit}s, and must notice
 * nothing.
 *
 * @param lowered whether all thresholds are at their lowest
 */
record Neighbourhood(long seed, boolean lowered, List<Machine> machines, List<Act> acts) {
  /** The percentage of networks with more than 32 routers, among those with usual thresholds. */
  private static final int CROWDED = 8;

  /** The percentage of networks that also have the cloud of a platform. */
  private static final int WITH_PLATFORM = 50;

  /**
   * A part of the story.
   *
   * @param needed whether shrinking must keep it
   */
  record Act(String title, boolean needed, List<Consumer<Run>> steps) {}

  /**
   * The result of a story.
   *
   * @param file a packet file with all that happened, up to the first fault
   */
  record Verdict(Optional<String> fault, String file) {}

  /** One performance of the story. */
  static final class Run {
    final ControlledHosts hosts;
    final Surroundings around;
    final List<String> faults = new ArrayList<>();

    private Run(ControlledHosts hosts, List<Machine> machines) {
      this.hosts = hosts;
      this.around = new Surroundings(hosts, machines, /* overhearing= */ true);
    }

    /** Returns the refused commands. */
    List<String> change(List<String> commands) {
      var refused = hosts.change(commands);
      around.rest();
      return refused;
    }
  }

  /**
   * @param lowerable whether the seed may lower the thresholds. Only the tracer can follow that
   */
  static Neighbourhood of(long seed, boolean lowerable) {
    var draft = new Draft(seed);
    boolean lowered = draft.chance(45) && lowerable;
    boolean crowded = draft.chance(CROWDED) && !lowered;
    RandomTopology.addTo(draft);
    draft.tenants.forEach(tenant -> Trial.addFeature(draft, tenant));
    var story = new Misdeeds(draft, draft.chance(55) ? Family.IPV4 : Family.IPV6);
    var acts = story.acts(crowded);
    if (draft.chance(WITH_PLATFORM)) {
      acts = PlatformBystanders.among(acts, seed, draft);
    }
    return new Neighbourhood(seed, lowered, draft.machines, seed % 2 == 0 ? watched(acts) : acts);
  }

  /** From the middle of the story on, an operator captures and counts all packets. */
  private static List<Act> watched(List<Act> acts) {
    Consumer<Run> start =
        run ->
            Watching.start(
                () -> run.hosts.scene().snapshot(),
                commands -> run.change(commands).forEach(one -> run.faults.add("refused: " + one)));
    var all = new ArrayList<>(acts);
    all.add(acts.size() / 2, new Act("An operator watches.", false, List.of(start)));
    return all;
  }

  Verdict judge() {
    Threshold.lower(lowered ? EnumSet.allOf(Threshold.class) : Set.of());
    try (var hosts = new ControlledHosts()) {
      var fault = perform(new Run(hosts, machines));
      var head = new ArrayList<String>();
      head.add("# Bystanders, seed " + seed + (lowered ? ", with lowered thresholds." : "."));
      fault.ifPresent(text -> text.lines().forEach(line -> head.add("# " + line)));
      head.addAll(hosts.lines());
      return new Verdict(fault, String.join("\n", head) + "\n");
    } finally {
      Threshold.lower(Set.of());
    }
  }

  private Optional<String> perform(Run run) {
    for (var act : acts) {
      run.hosts.lines().add("# " + act.title());
      for (var step : act.steps()) {
        try {
          step.accept(run);
        } catch (IllegalArgumentException undefined) {
          // The tracer refuses a packet that matches two flows with the same priority.
          run.faults.add(undefined.toString());
        }
        if (!run.faults.isEmpty()) {
          return Optional.of(act.title() + "\n" + String.join("\n", run.faults));
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Plays the packets of a seed on real switches, which must treat each one as the tracer does. The
   * heartbeats for DNS are left out, because their effect expires there.
   */
  static void play(long seed, PacketPlayer player) throws ListenException {
    var verdict = of(seed, /* lowerable= */ false).judge();
    assertEquals(Optional.empty(), verdict.fault(), "seed " + seed);
    var script = Script.parse(Path.of("bystander-" + seed), verdict.file().lines().toList());
    var heartbeat = "inject at \\S+ " + Stage.PRESENCE.name() + " .*";
    var kept = script.entries().stream().filter(entry -> !entry.command().matches(heartbeat));
    player.play(script.with(kept.toList()));
  }

  /** Leaves out each act without which the story still fails. */
  Neighbourhood shrunk() {
    var least = this;
    for (int i = acts.size() - 1; i >= 0; i--) {
      if (!acts.get(i).needed()) {
        var fewer = new ArrayList<>(least.acts);
        fewer.remove(i);
        var candidate = new Neighbourhood(seed, lowered, machines, fewer);
        least = candidate.judge().fault().isPresent() ? candidate : least;
      }
    }
    return least;
  }
}
