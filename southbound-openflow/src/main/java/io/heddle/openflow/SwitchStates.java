package io.heddle.openflow;

import io.heddle.model.progress.Progress;
import io.heddle.openflow.wire.ChannelEnd;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The states of connected and lost switches, as operators see them. Thread-safe. */
final class SwitchStates {
  private final Progress progress;

  /** Last state of each disconnected chassis. */
  private final Map<UUID, SwitchState> disconnected = new ConcurrentHashMap<>();

  SwitchStates(Progress progress) {
    this.progress = progress;
  }

  void lost(UUID chassis, SwitchState state, ChannelEnd ending) {
    disconnected.put(chassis, last(chassis, state, ending));
  }

  /** Drops the last state of a chassis that is connected again or deleted. */
  void forget(UUID chassis) {
    disconnected.remove(chassis);
  }

  List<SwitchState> list(Set<OpenflowConnection> open) {
    return Stream.concat(open.stream().map(this::state), disconnected.values().stream())
        .sorted(Comparator.comparing(SwitchState::remote))
        .toList();
  }

  private static SwitchState last(UUID chassis, SwitchState state, ChannelEnd ending) {
    return state.with(
        last ->
            last.chassis(Optional.of(chassis))
                .connected(false)
                .role(SwitchState.Role.NONE)
                .revision(0)
                .lastError(Optional.of(ending.reason())));
  }

  /** A switch also has the later revisions that have not changed its flows. */
  private SwitchState state(OpenflowConnection connection) {
    var state = connection.state();
    return state
        .chassis()
        .filter(chassis -> state.revision() > 0)
        .map(
            chassis ->
                state.withRevision(
                    Math.max(state.revision(), progress.installed(chassis).orElse(0))))
        .orElse(state);
  }
}
