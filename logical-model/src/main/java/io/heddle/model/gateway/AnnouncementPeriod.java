package io.heddle.model.gateway;

import io.heddle.v1.Chassis;
import java.time.Duration;
import java.util.Optional;

/**
 * The time after which a host repeats its announcements in physical networks, without end
 * (ovn-controller(8)).
 */
public final class AnnouncementPeriod {
  /** The key in a host's {@code external_ids} and in its chassis' {@code other_config}. */
  public static final String KEY = "garp-max-timeout-sec";

  private AnnouncementPeriod() {}

  /** Returns the period of a chassis; empty if its announcements end. */
  public static Optional<Duration> of(Chassis chassis) {
    return Optional.of(chassis.getOtherConfigOrDefault(KEY, ""))
        .filter(AnnouncementPeriod::isValid)
        .map(text -> Duration.ofSeconds(Long.parseLong(text)))
        .filter(period -> !period.isZero());
  }

  public static boolean isValid(String seconds) {
    return seconds.matches("\\d{1,9}");
  }
}
