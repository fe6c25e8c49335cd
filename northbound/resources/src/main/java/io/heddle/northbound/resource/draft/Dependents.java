package io.heddle.northbound.resource.draft;

import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.failure.CommandFailure.Reason;
import java.util.stream.Stream;

/** Refuses to remove what other things still need. */
public final class Dependents {
  private static final int NAMED = 5;

  private Dependents() {}

  /**
   * @param cause such as "network web still has ports"
   */
  public static void refuse(String cause, Stream<String> names, String remedy) {
    refuse(Reason.IN_USE, cause, names, remedy);
  }

  public static void refuse(Reason reason, String cause, Stream<String> names, String remedy) {
    var all = names.distinct().sorted().toList();
    if (!all.isEmpty()) {
      var some = String.join(", ", all.subList(0, Math.min(NAMED, all.size())));
      throw CommandFailure.refused(
          reason, cause + ": " + some + (all.size() > NAMED ? ", …; " : "; ") + remedy);
    }
  }
}
