package io.heddle.distribution;

import static io.heddle.distribution.DebianPackage.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.distribution.Instance.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cache of classes, in a copy of the distribution. */
@Tag("long")
class ClassCacheIT {
  private static final String CACHED = " source: shared objects file";

  @TempDir Path folder;
  private Path home;
  private Path java;

  /** One test, because writing the cache takes most of its time. */
  @Test
  void aCacheIsUsedOnlyIfItFitsAndIsProtected() throws Exception {
    java = Path.of(System.getProperty("java.home")).toRealPath();
    home = folder.resolve("with spaces");
    run(Map.of(), "cp", "-a", Instance.HOME, home);
    run(Map.of(), "rm", "-rf", home.resolve("cache"));
    assertFalse(isUsed(""), "there is none");
    aReadOnlyDistributionIsReported();
    aSmallDiskIsNotFilled();

    var cache = twoCommandsWriteOneCacheWithoutTheUsersSettings();
    assertTrue(isUsed(""));
    bundlesStartFromIt();
    theUsersOptionsWin();
    othersMustNotBeAbleToChangeIt(cache);
    anUpdateOutdatesIt();
    damageIsNoticed(cache);
  }

  private void aReadOnlyDistributionIsReported() {
    var script = "mount --bind -o ro \"$0\" \"$0\" && \"$0/bin/heddle\" cache";
    var failure =
        assertThrows(
            AssertionError.class, () -> run(Map.of(), "unshare", "-m", "sh", "-c", script, home));
    assertTrue(failure.getMessage().contains("/cache is not writable"), failure.getMessage());
  }

  private void aSmallDiskIsNotFilled() {
    var script =
        """
        mkdir -m 755 "$0/cache" && mount -t tmpfs -o size=400m,mode=755 small "$0/cache" &&
        "$0/bin/heddle" cache
        """;
    var failure =
        assertThrows(
            AssertionError.class, () -> run(Map.of(), "unshare", "-m", "sh", "-c", script, home));
    assertTrue(failure.getMessage().contains("less than 500 MB free"), failure.getMessage());
  }

  private Path twoCommandsWriteOneCacheWithoutTheUsersSettings() throws Exception {
    var real = folder.resolve("real data");
    var settings = home.resolve("etc/io.heddle.cfg");
    var shipped = Files.readString(settings);
    Files.writeString(settings, shipped + "data = " + real + "\n");
    run(
        Map.of("HEDDLE_JAVA_HOME", "" + java, "HEDDLE_DATA", "" + real),
        "sh",
        "-c",
        """
        "$0" cache &
        # Without memory, the kernel ends the training and not a running controller.
        until grep -qx 1000 /proc/$!/oom_score_adj; do kill -0 $! && sleep 0.1 || exit; done
        "$0" cache && wait $!
        """,
        home.resolve("bin/heddle"));
    Files.writeString(settings, shipped);
    assertFalse(Files.exists(real));
    try (var files = Files.list(home.resolve("cache"))) {
      var all = files.toList();
      assertEquals(1, all.size(), all::toString);
      return all.get(0);
    }
  }

  private void bundlesStartFromIt() throws Exception {
    var loaded = folder.resolve("loaded");
    var variables = variables("-Xlog:class+load:file=" + loaded);
    try (var heddle =
        Instance.launchAsShipped(home, folder.resolve("data"), Ports.free(), variables)) {
      heddle.awaitLine("Heddle is ready");
      var user = heddle.console("jaas:whoami");
      assertTrue(user.output().endsWith("\nheddle\n"), user.output());
      heddle.terminate();
      assertEquals(0, heddle.awaitEnd(Instance.PATIENCE), heddle.output());
      assertEquals(2, heddle.output().lines().count(), heddle.output());
    }
    var classes = Files.readString(loaded);
    for (var name : List.of("northbound.osgi.Northbound", "compiler.osgi.Compiling")) {
      assertTrue(classes.contains(" io.heddle." + name + CACHED), name);
    }
  }

  /** Whether these starts use the cache is up to Java. */
  private void theUsersOptionsWin() throws Exception {
    var file = Files.writeString(folder.resolve("options"), "-Xshare:off\n");
    for (var options :
        List.of(
            "-XX:+UseSerialGC",
            "-XX:+UseParallelGC",
            "-XX:-UseCompressedOops",
            "-Xmx64m",
            "-Xmn16m",
            "-XX:MinHeapFreeRatio=50",
            "-XX:MaxHeapFreeRatio=20",
            "-XX:G1NewSizePercent=25",
            "--add-opens=java.base/java.io=ALL-UNNAMED",
            "-Xshare:auto")) {
      isUsed(options);
    }
    assertFalse(isUsed("-Xshare:off"));
    assertFalse(isUsed("@" + file));
  }

  private void othersMustNotBeAbleToChangeIt(Path cache) throws Exception {
    for (var path : List.of(cache, cache.getParent())) {
      for (var others : List.of("g", "o")) {
        run(Map.of(), "chmod", others + "+w", path);
        assertFalse(isUsed(""), others + "+w " + path);
        run(Map.of(), "chmod", others + "-w", path);
      }
      run(Map.of(), "chown", "nobody", path);
      assertFalse(isUsed(""), "another user's " + path);
      run(Map.of(), "chown", "--reference", home, path);
    }
    assertTrue(isUsed(""));
  }

  private void anUpdateOutdatesIt() throws Exception {
    try (var jars = Files.list(home.resolve("lib/boot"))) {
      var jar = jars.findFirst().orElseThrow();
      var time = Files.getLastModifiedTime(jar);
      Files.setLastModifiedTime(jar, FileTime.from(time.toInstant().plusSeconds(60)));
      assertFalse(isUsed(""), "another Heddle");
      Files.setLastModifiedTime(jar, time);
    }
    var own = java;
    for (var other : JavaVersionsIT.javas()) {
      java = other;
      assertEquals(other.equals(own), isUsed(""), "" + other);
    }
    java = own;
  }

  private void damageIsNoticed(Path cache) throws Exception {
    run(
        Map.of(),
        "dd",
        "if=/dev/zero",
        "of=" + cache,
        "bs=1M",
        "seek=1",
        "count=9",
        "conv=notrunc");
    assertFalse(isUsed(""), "overwritten");
    run(Map.of(), "truncate", "--size=1M", cache);
    assertFalse(isUsed(""), "truncated");
  }

  /** Lets Java load the launcher without running it. Java must succeed, and print nothing. */
  private boolean isUsed(String options) throws Exception {
    var loaded = folder.resolve("loaded");
    Files.deleteIfExists(loaded);
    var variables = variables(options + " --dry-run -Xlog:class+load:file=" + loaded);
    assertEquals("", run(variables, home.resolve("bin/heddle"), "run"), options);
    return Files.readString(loaded).contains(" io.heddle.launcher.Launcher" + CACHED);
  }

  private Map<String, String> variables(String options) {
    return Map.of("HEDDLE_JAVA_HOME", "" + java, "HEDDLE_JAVA_OPTS", options);
  }
}
