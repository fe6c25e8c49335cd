package io.heddle.northbound.upkeep;

import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The settings {@code backup.*}.
 *
 * @param keep the number of files that stay
 */
public record BackupSchedule(Duration interval, Path folder, int keep) {
  public static final String DEFAULT_INTERVAL = "24h";
  public static final String DEFAULT_FOLDER = "backups";
  public static final String DEFAULT_KEEP = "7";

  private static final String OFF = "off";

  private static final Pattern TIME = Pattern.compile("([1-9][0-9]{0,3})([mhd])");
  private static final Map<String, ChronoUnit> UNITS =
      Map.of("m", ChronoUnit.MINUTES, "h", ChronoUnit.HOURS, "d", ChronoUnit.DAYS);

  /**
   * Reads the settings. There is no schedule if the interval is "off".
   *
   * @param data the base of a relative folder
   * @throws IllegalArgumentException if a setting is invalid; the message names it
   */
  public static Optional<BackupSchedule> parse(
      String interval, String folder, String keep, Path data) {
    if (interval.equals(OFF)) {
      return Optional.empty();
    }
    var time = TIME.matcher(interval.isEmpty() ? DEFAULT_INTERVAL : interval);
    if (!time.matches()) {
      throw new IllegalArgumentException(
          "backup.interval is not a time such as 30m, 24h or 7d, or off: \"" + interval + "\"");
    }
    if (!keep.matches("[1-9][0-9]{0,8}")) {
      throw new IllegalArgumentException("backup.keep is not a number above 0: \"" + keep + "\"");
    }
    return Optional.of(
        new BackupSchedule(
            Duration.of(Long.parseLong(time.group(1)), UNITS.get(time.group(2))),
            data.resolve(folder.isEmpty() ? DEFAULT_FOLDER : folder).toAbsolutePath(),
            Integer.parseInt(keep)));
  }
}
