package io.heddle.model.progress;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * The revisions whose flows the connected switches have. A switch that has confirmed the last
 * change of its plan has the flows of every compiled revision, so a revision costs nothing for the
 * switches that it does not change. Not thread-safe.
 */
public final class SwitchRevisions {
  private final Set<UUID> connected = new HashSet<>();

  /** The revision of the last change of each plan whose changes the compiler reports. */
  private final Map<UUID, Long> changed = new HashMap<>();

  /** The revision of each connected switch that may lack a change. */
  private final OldestFirst behind = new OldestFirst();

  private long compiled;

  /** The newest compiled revision. */
  public long compiled() {
    return compiled;
  }

  public void compiled(long revision) {
    compiled = Math.max(compiled, revision);
  }

  /** Records that a revision changes the plan of a chassis, before it counts as compiled. */
  public void planChanged(UUID chassis, long revision) {
    freeze(chassis);
    changed.put(chassis, revision);
  }

  /** Records that any later revision may change the plan of a chassis. */
  public void planUnknown(UUID chassis) {
    freeze(chassis);
    changed.remove(chassis);
  }

  private void freeze(UUID chassis) {
    of(chassis).ifPresent(revision -> behind.put(chassis, revision));
  }

  /** Records a connection, over which the switch has confirmed nothing yet. */
  public void connect(UUID chassis) {
    connected.add(chassis);
    behind.put(chassis, 0);
  }

  public void confirm(UUID chassis, long revision) {
    long newest = Math.max(revision, of(chassis).orElse(0));
    connected.add(chassis);
    if (newest >= changed.getOrDefault(chassis, Long.MAX_VALUE)) {
      behind.remove(chassis);
    } else {
      behind.put(chassis, newest);
    }
  }

  public void disconnect(UUID chassis) {
    connected.remove(chassis);
    behind.remove(chassis);
  }

  /**
   * Makes exactly these chassis the connected ones. Those that were connected keep their revision.
   */
  public void connectOnly(Set<UUID> chassis) {
    connected.stream().filter(one -> !chassis.contains(one)).toList().forEach(this::disconnect);
    chassis.stream().filter(one -> !connected.contains(one)).forEach(this::connect);
  }

  /** A view of the connected chassis. */
  public Set<UUID> connected() {
    return Collections.unmodifiableSet(connected);
  }

  /** Returns the newest revision whose flows a switch has; empty while it is not connected. */
  public OptionalLong of(UUID chassis) {
    return connected.contains(chassis)
        ? OptionalLong.of(behind.get(chassis).orElse(compiled))
        : OptionalLong.empty();
  }

  /** Returns the newest compiled revision whose flows all switches have that count. */
  public long everywhere(Predicate<UUID> counts) {
    return Math.min(compiled, behind.oldest(counts).orElse(compiled));
  }
}
