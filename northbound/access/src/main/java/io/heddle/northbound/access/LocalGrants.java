package io.heddle.northbound.access;

import io.heddle.northbound.unix.Account;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The roles of Unix users, which apply over plain TCP on the loopback.
 *
 * @param loopback the role of the local administrators: root, the controller's own user, and the
 *     members of the group {@value #GROUP}
 * @param users the lines {@code user NAME}; a name may be a UID
 * @param groups the lines {@code group NAME}
 */
record LocalGrants(Role loopback, Map<String, Role> users, Map<String, Role> groups) {
  static final String GROUP = "heddle";
  static final LocalGrants DEFAULT = new LocalGrants(Role.ADMIN, Map.of(), Map.of());

  LocalGrants {
    users = Map.copyOf(users);
    groups = Map.copyOf(groups);
  }

  /**
   * @param privileged whether the user is root or the controller's own
   */
  Stream<Role> roles(Account user, boolean privileged) {
    var named =
        Stream.concat(
                Stream.of(user.name(), Integer.toUnsignedString(user.uid())).map(users::get),
                user.groups().stream().map(groups::get))
            .filter(Objects::nonNull);
    return privileged || user.groups().contains(GROUP)
        ? Stream.concat(named, Stream.of(loopback))
        : named;
  }
}
