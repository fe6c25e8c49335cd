package io.heddle.analysis.explain;

import io.heddle.analysis.explain.Attempts.Progress;
import io.heddle.analysis.explain.Attempts.Result;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.framework.plan.Unit;
import io.heddle.model.observation.Entrances.Entrance;
import io.heddle.model.observation.Replay;
import io.heddle.model.observation.RowNames;
import io.heddle.model.observation.Target;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.ConnectionEnd;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.ObservedConnection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares how far a connection gets before and after a change. So whatever the trace cannot know
 * in both networks, such as a route outside, does not count against the change.
 */
public final class ConnectionReplay implements Replay {
  /** Flows of one network that are kept sorted for traces. More are sorted again when needed. */
  public static final int FLOWS = 500_000;

  /** One version of the network. */
  private static final class Side {
    private final Snapshot snapshot;
    private final Function<UUID, List<Unit>> plans;
    private Optional<Attempts> attempts = Optional.empty();
    private long flows;

    Side(Snapshot snapshot, Function<UUID, List<Unit>> plans) {
      this.snapshot = snapshot;
      this.plans = plans;
    }

    List<Result> all(ObservedConnection line, Optional<Entrance> entrance) {
      if (attempts.isEmpty() || flows > FLOWS) {
        flows = 0;
        attempts = Optional.of(new Attempts(snapshot, TracedNetwork.of(snapshot, this::plan)));
      }
      return attempts.get().all(line, entrance);
    }

    private List<Unit> plan(UUID chassis) {
      var units = plans.apply(chassis);
      flows += units.stream().mapToLong(unit -> unit.flows().size()).sum();
      return units;
    }
  }

  private final Side before;
  private final Side after;

  public ConnectionReplay(
      Snapshot before,
      Function<UUID, List<Unit>> plansBefore,
      Snapshot after,
      Function<UUID, List<Unit>> plansAfter) {
    this.before = new Side(before, plansBefore);
    this.after = new Side(after, plansAfter);
  }

  @Override
  public Fate fromPort(ObservedConnection line) {
    var then = after.all(line, Optional.empty());
    if (then.stream().allMatch(result -> result.progress() == Progress.COMPLETE)) {
      return new Kept();
    }
    var now = before.all(line, Optional.empty());
    return switch (best(now)) {
      case UNSENT -> isGone(line) ? new Idle() : new Unknown(now.get(0).reason());
      case LOST -> new Idle();
      default -> compare(Target.of(line), now, then);
    };
  }

  @Override
  public Fate fromOutside(ObservedConnection line, List<Entrance> entrances) {
    for (var entrance : entrances) {
      var now = before.all(line, Optional.of(entrance));
      if (best(now) != Progress.LOST) {
        return compare(entrance.target(), now, after.all(line, Optional.of(entrance)));
      }
    }
    // A provider network also floods frames for machines that are not Heddle's.
    return entrances.isEmpty() && line.getDestination().hasRow() && !isGone(line)
        ? new Unknown("no port or provider network is known to have its sender")
        : new Idle();
  }

  /** Whether the row at an end has been deleted since the sample. */
  private boolean isGone(ObservedConnection line) {
    return Stream.of(line.getSource(), line.getDestination())
        .filter(ConnectionEnd::hasRow)
        .map(end -> UUID.fromString(end.getRow().getUuid()))
        .anyMatch(
            uuid ->
                Stream.of(LogicalSwitchPort.class, LogicalRouterPort.class, LoadBalancer.class)
                    .allMatch(type -> before.snapshot.row(type, uuid).isEmpty()));
  }

  private static Progress best(List<Result> results) {
    return results.stream().map(Result::progress).max(Comparator.naturalOrder()).orElseThrow();
  }

  /** A new back end must get as far as the best former one. */
  private static Fate compare(Target target, List<Result> now, List<Result> then) {
    var former = now.stream().collect(Collectors.groupingBy(Result::backend));
    var failing =
        then.stream()
            .filter(
                one -> one.progress().compareTo(best(former.getOrDefault(one.backend(), now))) < 0)
            .toList();
    if (failing.isEmpty()) {
      return new Kept();
    }
    var backends =
        failing.stream()
            .filter(any -> failing.size() < then.size())
            .map(Result::backend)
            .filter(address -> !address.isEmpty())
            .distinct();
    var first = failing.get(0);
    return new Refused(target, first.row().map(RowNames::of), first.reason(), backends.toList());
  }
}
