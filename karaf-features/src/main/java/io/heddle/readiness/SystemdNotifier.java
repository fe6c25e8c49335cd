package io.heddle.readiness;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports Heddle's state to the service manager that started it, as sd_notify(3) describes. Does
 * nothing if there is none, which means that {@code NOTIFY_SOCKET} is not set.
 *
 * <p>Java cannot send datagrams to UNIX sockets, so the program {@code systemd-notify} does it.
 * Messages are sent one after the other, and no caller waits for them.
 */
public final class SystemdNotifier {
  private static final Logger log = LoggerFactory.getLogger(SystemdNotifier.class);
  private static final String SOCKET = "NOTIFY_SOCKET";

  /** Time for one message. systemd-notify itself waits up to 5 s for the service manager. */
  private static final int SECONDS = 10;

  /** Maximum length of a status. {@code systemctl status} shows it in one line. */
  private static final int STATUS_LENGTH = 1_000;

  private final Map<String, String> environment;
  private CompletableFuture<Void> sent = CompletableFuture.completedFuture(null);

  /**
   * @param environment the environment variables of this process
   */
  public SystemdNotifier(Map<String, String> environment) {
    this.environment = Map.copyOf(environment);
  }

  /** Reports that Heddle works, so that services which need it can start. */
  public void ready(String status) {
    send("READY=1", line(status));
  }

  /** Reports a change after the start. */
  public void status(String status) {
    send(line(status));
  }

  /** Reports that Heddle is shutting down. */
  public void stopping() {
    send("STOPPING=1", line("Heddle is stopping"));
  }

  /** A line break would start another assignment. */
  private static String line(String status) {
    var text = status.replaceAll("\\p{Cntrl}+", " ");
    return "STATUS=" + text.substring(0, Math.min(text.length(), STATUS_LENGTH));
  }

  private synchronized void send(String... assignments) {
    if (environment.getOrDefault(SOCKET, "").isEmpty()) {
      return;
    }
    var command = new ArrayList<>(List.of("systemd-notify"));
    command.addAll(List.of(assignments));
    sent = sent.thenCompose(before -> run(command));
  }

  private CompletableFuture<Void> run(List<String> command) {
    var builder = new ProcessBuilder(command);
    builder.environment().put(SOCKET, environment.get(SOCKET));
    builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD);
    Process process;
    try {
      process = builder.start();
    } catch (IOException e) {
      log.warn("the service manager does not get {}: {}", command.get(1), e.getMessage());
      return CompletableFuture.completedFuture(null);
    }
    return process
        .onExit()
        .orTimeout(SECONDS, TimeUnit.SECONDS)
        .handle(
            (ended, late) -> {
              if (late != null) {
                process.destroyForcibly();
              }
              if (late != null || ended.exitValue() != 0) {
                log.warn(
                    "the service manager does not get {}: systemd-notify failed", command.get(1));
              }
              return null;
            });
  }
}
