package io.heddle.northbound.view;

import java.time.Duration;
import java.util.List;

/** The values that the command {@code status} prints in words. */
public final class StatusText {
  private StatusText() {}

  public static String uptime(long seconds) {
    var time = Duration.ofSeconds(seconds);
    return "%d h %02d min %02d s"
        .formatted(time.toHours(), time.toMinutesPart(), time.toSecondsPart());
  }

  /** The line about the members of a cluster; empty for a single controller. */
  public static String members(int all, List<String> silent) {
    var names = silent.isEmpty() ? "" : "; silent: " + SafeText.oneLine(String.join(", ", silent));
    return all < 2
        ? ""
        : "members   %d of %d answer%s\n".formatted(all - silent.size(), all, names);
  }
}
