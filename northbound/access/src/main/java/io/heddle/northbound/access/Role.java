package io.heddle.northbound.access;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The permissions of a client. Each role includes those before it. */
public enum Role {
  /** Reads rows, problems, status and members. */
  READ,
  /** Writes what the agents of hosts report about themselves in OVN's southbound database. */
  AGENT,
  /** Commits. */
  WRITE,
  /** Removes members, backs up, restores, and reads the audit log. */
  ADMIN;

  /** The role with this name. */
  public static Optional<Role> of(String text) {
    return Arrays.stream(values()).filter(role -> role.toString().equals(text)).findFirst();
  }

  boolean covers(Role other) {
    return compareTo(other) >= 0;
  }

  /** The name as in the file, such as "read". */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
