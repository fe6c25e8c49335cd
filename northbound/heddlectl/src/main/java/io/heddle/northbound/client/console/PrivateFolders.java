package io.heddle.northbound.client.console;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The folders that systemd has replaced for this process ({@code PrivateTmp}, {@code ProtectHome}).
 * The user's files are missing there, and written files vanish when the service stops.
 *
 * @param mounts in the order of their creation
 */
record PrivateFolders(List<Mount> mounts) {
  record Mount(Path point, boolean replaced) {}

  static PrivateFolders ofProcess() {
    try {
      var table = Files.readAllBytes(Path.of("/proc/self/mountinfo"));
      return parse(new String(table, StandardCharsets.US_ASCII));
    } catch (IOException notLinux) {
      return new PrivateFolders(List.of());
    }
  }

  /** Reads the format of proc_pid_mountinfo(5). */
  static PrivateFolders parse(String table) {
    var mounts = new ArrayList<Mount>();
    for (var line : table.lines().filter(line -> line.matches("[ -~]+")).toList()) {
      var fields = line.split(" ", -1);
      var point = Path.of(fields[4].replace("\\040", " "));
      mounts.add(new Mount(point, fields[3].matches(".*/systemd(-private-|/inaccessible/).*")));
    }
    if (mounts.stream().anyMatch(mount -> mount.replaced() && mount.point().endsWith("tmp"))) {
      // RemoveIPC deletes the service's files there.
      mounts.add(new Mount(Path.of("/dev/shm"), true));
    }
    return new PrivateFolders(mounts);
  }

  /** Returns the private folder that has this path, also through symbolic links. */
  Optional<Path> containing(Path path) {
    var real = real(path.toAbsolutePath());
    return mounts.reversed().stream()
        .filter(mount -> real.startsWith(mount.point()))
        .max(Comparator.comparingInt(mount -> mount.point().getNameCount()))
        .filter(Mount::replaced)
        .map(Mount::point);
  }

  private static Path real(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException missing) {
      return path.getParent() == null
          ? path
          : real(path.getParent()).resolve(path.getFileName()).normalize();
    }
  }
}
