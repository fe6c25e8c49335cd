package io.heddle.northbound.unix;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads users and groups through the C library, and so from all sources of nsswitch.conf. */
final class UserDatabase {
  private static final CFunction GETPWUID =
      new CFunction("getpwuid_r", JAVA_INT, JAVA_INT, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS);
  private static final CFunction GETGRGID =
      new CFunction("getgrgid_r", JAVA_INT, JAVA_INT, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS);
  private static final CFunction GETGROUPLIST =
      new CFunction("getgrouplist", JAVA_INT, ADDRESS, JAVA_INT, ADDRESS, ADDRESS);

  private static final int ERANGE = 34;

  /** ENOENT and ESRCH, which getpwuid_r(3) lists for an absent entry. */
  private static final Set<Integer> NOT_FOUND = Set.of(2, 3);

  private static final int NGROUPS_MAX = 65536;

  /** Enough for struct passwd and struct group. Both begin with a pointer to the name. */
  private static final int STRUCT_BYTES = 128;

  private static final int PW_GID = 20;

  /** The strings of a group include the names of all its members. */
  private static final long STRINGS_BYTES = 16 << 20;

  private UserDatabase() {}

  static Account account(int uid) {
    try (var arena = Arena.ofConfined()) {
      var struct = arena.allocate(STRUCT_BYTES, Long.BYTES);
      var name = name(GETPWUID, uid, struct);
      if (name.isEmpty()) {
        return Account.unnamed(uid);
      }
      var gids = arena.allocate(JAVA_INT, NGROUPS_MAX);
      var count = arena.allocateFrom(JAVA_INT, NGROUPS_MAX);
      int primary = struct.get(JAVA_INT, PW_GID);
      boolean found = GETGROUPLIST.call(arena.allocateFrom(name.get()), primary, gids, count) >= 0;
      var groups =
          Arrays.stream(gids.toArray(JAVA_INT), 0, found ? count.get(JAVA_INT, 0) : 0)
              .mapToObj(gid -> name(GETGRGID, gid, struct))
              .flatMap(Optional::stream)
              .collect(Collectors.toUnmodifiableSet());
      return new Account(uid, name.get(), groups);
    }
  }

  /** Fills the struct with the entry of a user or group. Its pointers are invalid afterwards. */
  @SuppressWarnings("restricted") // The name is a C string, whose length is unknown.
  private static Optional<String> name(CFunction lookup, int id, MemorySegment struct) {
    for (long size = 4096; size <= STRINGS_BYTES; size *= 4) {
      try (var arena = Arena.ofConfined()) {
        var result = arena.allocate(ADDRESS);
        int error = lookup.call(id, struct, arena.allocate(size), size, result);
        if (error != 0 && error != ERANGE && !NOT_FOUND.contains(error)) {
          throw new UncheckedIOException(
              new IOException("the user database reports error " + error));
        } else if (error != ERANGE) {
          return error != 0 || result.get(ADDRESS, 0).address() == 0
              ? Optional.empty()
              : Optional.of(struct.get(ADDRESS, 0).reinterpret(size).getString(0));
        }
      }
    }
    return Optional.empty();
  }
}
