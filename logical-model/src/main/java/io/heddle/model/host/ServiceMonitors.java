package io.heddle.model.host;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** The rows with the results of health checks. */
public final class ServiceMonitors {
  private ServiceMonitors() {}

  /**
   * Returns the UUID of a row, which all its writers derive in the same way.
   *
   * @param key its logical_port, ip, port and protocol, separated by commas
   */
  public static UUID uuid(String key) {
    return UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8));
  }
}
