package io.heddle.northbound.unix;

import java.util.Set;

/**
 * A Unix user.
 *
 * @param uid unsigned
 * @param name the UID as text if the user database has no entry
 * @param groups the names of its primary and supplementary groups
 */
public record Account(int uid, String name, Set<String> groups) {
  static Account unnamed(int uid) {
    return new Account(uid, Integer.toUnsignedString(uid), Set.of());
  }
}
