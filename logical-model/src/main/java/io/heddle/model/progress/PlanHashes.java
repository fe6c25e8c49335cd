package io.heddle.model.progress;

import java.util.Map;
import java.util.UUID;

/**
 * A 64-bit hash of the flows that each chassis should have. Plans are derived from the snapshot
 * alone, so all members that have compiled the same revision have the same hashes.
 *
 * @param revision the compiled revision
 * @param chassis the hash of each chassis' plan, independent of the order of its flows; a chassis
 *     without a plan has no entry
 */
public record PlanHashes(long revision, Map<UUID, Long> chassis) {
  public static final PlanHashes NONE = new PlanHashes(0, Map.of());

  public PlanHashes {
    chassis = Map.copyOf(chassis);
  }

  /** Returns the hash of all plans together as sixteen hexadecimal digits. */
  public String text() {
    return text(chassis.entrySet().stream().mapToLong(PlanHashes::mixed).sum());
  }

  /** Includes the chassis in the hash, so that swapped plans of two chassis change the sum. */
  private static long mixed(Map.Entry<UUID, Long> plan) {
    long bits = plan.getKey().getMostSignificantBits() ^ plan.getKey().getLeastSignificantBits();
    return (bits | 1) * (plan.getValue() ^ bits >>> 32);
  }

  private static String text(long hash) {
    return "%016x".formatted(hash);
  }

  /** Returns sixteen hexadecimal digits; empty if the chassis has no plan yet. */
  public String text(UUID of) {
    var hash = chassis.get(of);
    return hash == null ? "" : text(hash);
  }
}
