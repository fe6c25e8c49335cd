package io.heddle.console.osgi;

import io.heddle.model.activity.Readiness;
import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.apache.karaf.shell.api.console.SessionFactory;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a console command as soon as Heddle is ready, so that the first user does not have to wait
 * for the classes of the shell to load.
 */
@Component(
    service = {},
    immediate = true)
public final class ConsoleWarmup {
  private static final Logger log = LoggerFactory.getLogger(ConsoleWarmup.class);
  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(500);

  /** One of Karaf's own, because Heddle's commands would occupy memory. */
  private static final String COMMAND = "shell:echo";

  private final SessionFactory sessions;
  private final Readiness readiness;
  private final Thread thread = new Thread(this::run, "heddle-console-warmup");

  @Activate
  public ConsoleWarmup(@Reference SessionFactory sessions, @Reference Readiness readiness) {
    this.sessions = sessions;
    this.readiness = readiness;
    thread.setDaemon(true);
    thread.start();
  }

  @Deactivate
  void stop() {
    thread.interrupt();
  }

  private void run() {
    try {
      while (!readiness.ready()) {
        Thread.sleep(BETWEEN_LOOKS.toMillis());
      }
      execute();
    } catch (InterruptedException e) {
      // Heddle was stopped before it was ready.
    }
  }

  private void execute() {
    var nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    try (var session = sessions.create(new ByteArrayInputStream(new byte[0]), nowhere, nowhere)) {
      session.execute(COMMAND);
    } catch (Exception e) {
      log.debug("the first command of the console failed", e);
    }
  }
}
