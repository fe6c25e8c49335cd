package io.heddle.launcher;

import io.heddle.readiness.StartDeadline;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Starts the container after checking the usual reasons for a failed start: the configuration, the
 * data folder and the ports. If a check fails, it prints a single message and exits with {@link
 * #REFUSED}.
 *
 * <p>Requires the system properties {@code karaf.home}, {@code karaf.etc} and, unless the container
 * has set it, {@code java.io.tmpdir}.
 */
public final class Launcher {
  /** The exit status if Heddle refuses to start or fails to start. */
  public static final int REFUSED = 1;

  private static final Duration LOOK = Duration.ofSeconds(1);

  /** A static field, so that the lock is held as long as the process runs. */
  private static DataFolder data;

  private static final Container CONTAINER = new Container();

  private static Duration patience;

  private Launcher() {}

  public static void main(String[] args) throws Exception {
    try {
      prepare();
    } catch (StartFailure refusal) {
      System.err.println("Heddle does not start: " + refusal.getMessage());
      System.exit(REFUSED);
    }
    watch();
    IdleCollections.start();
    System.exit(CONTAINER.run(args));
  }

  /**
   * Ends the process if the container stands still before it has started the readiness check, which
   * then does the same with a more precise report.
   */
  private static void watch() {
    var watcher = new Thread(Launcher::awaitCheck, "heddle-launcher");
    watcher.setDaemon(true);
    watcher.start();
  }

  private static void awaitCheck() {
    var deadline = StartDeadline.ofProcess(patience, System.nanoTime());
    while (System.getProperty(StartDeadline.CHECKED) == null) {
      if (deadline.passed(CONTAINER.started(), System.nanoTime())) {
        System.err.printf(
            "Heddle does not start: no progress for %d s (start.timeout): %s; see %s%n",
            patience.toSeconds(), String.join("; ", CONTAINER.missing()), data.log());
        Runtime.getRuntime().halt(REFUSED);
      }
      try {
        Thread.sleep(LOOK.toMillis());
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  private static void prepare() throws StartFailure {
    var etc = Path.of(System.getProperty("karaf.etc"));
    var settings = LauncherSettings.read(etc.resolve(LauncherSettings.FILE), System.getenv());
    settings.unknown().forEach(message -> System.err.println("Heddle: " + message));
    data = DataFolder.take(Path.of(settings.text("data")).toAbsolutePath().normalize());
    settings = settings.withCluster(data.path());
    patience = Duration.ofSeconds(settings.number("start.timeout"));
    settings.checkTls();
    PortCheck.check(settings);
    data.renew();
    ConsoleKeys.ensure(data.console());
    // The container writes to its configuration, but the original may be read-only and shared.
    var shipped = Path.of(System.getProperty("karaf.home"), "etc");
    System.setProperty("karaf.etc", data.configuration(etc, shipped, settings).toString());
    System.setProperty("karaf.history", data.history().toString());
    System.setProperty("karaf.data", data.run().toString());
    System.setProperty("karaf.log", data.log().toString());
    System.setProperty("karaf.instances", data.run().resolve("instances").toString());
    System.setProperty("java.io.tmpdir", data.run().resolve("tmp").toString());
    System.setProperty("heddle.data", data.path().toString());
    System.setProperty("heddle.ssh.address", settings.text("ssh.address"));
    System.setProperty("heddle.ssh.port", settings.text("ssh.port"));
    if (!settings.text("tls.certificate").isEmpty()) {
      NativeCryptography.install(shipped.getParent())
          .ifPresent(
              why -> System.err.println("Heddle: TLS uses Java's slower cryptography: " + why));
    }
    System.out.println("Heddle starts; its data is in " + data.path());
  }
}
