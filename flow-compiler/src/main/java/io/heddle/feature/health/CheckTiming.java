package io.heddle.feature.health;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The options of a health check.
 *
 * @param interval time between the result of a probe and the next probe
 * @param timeout time after which a probe without an answer has failed
 * @param successes successful probes in a row after which a back end is online
 * @param failures failed probes in a row after which it is offline
 */
public record CheckTiming(Duration interval, Duration timeout, int successes, int failures) {
  private static final int LONGEST = 86_400;

  /**
   * @param options the options of a health check
   * @param subject begins the messages about faults; empty, or ends with a space
   */
  static CheckTiming of(Map<String, String> options, String subject, List<String> faults) {
    return new CheckTiming(
        Duration.ofSeconds(number(options, "interval", 5, subject, faults)),
        Duration.ofSeconds(number(options, "timeout", 3, subject, faults)),
        number(options, "success_count", 1, subject, faults),
        number(options, "failure_count", 1, subject, faults));
  }

  private static int number(
      Map<String, String> options, String option, int usual, String subject, List<String> faults) {
    var text = options.getOrDefault(option, "" + usual);
    try {
      int number = Integer.parseInt(text.strip());
      if (number >= 1 && number <= LONGEST) {
        return number;
      }
    } catch (NumberFormatException e) {
      // Reported below.
    }
    faults.add(
        "%suses %s=%d: \"%s\" is not a number from 1 to %d; set one"
            .formatted(subject, option, usual, text, LONGEST));
    return usual;
  }
}
