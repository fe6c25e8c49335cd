package io.heddle.northbound.access;

import io.heddle.runtime.BackgroundTasks;
import io.heddle.text.UnicodeText;
import io.heddle.tls.Tls;
import io.heddle.tls.TlsPeer;
import io.heddle.v1.Origin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The roles of clients, from a file that may be replaced at any time. If the new file is invalid,
 * the previous roles stay in use.
 */
public final class AccessControl implements AutoCloseable {
  /** Interval at which the file is checked for changes. */
  public static final Duration WATCH = Tls.WATCH;

  /** The setting that names the file. */
  public static final String SETTING = "access.file";

  /** Maximum size of the file in bytes. */
  static final long FILE_BYTES = 1 << 20;

  private final Optional<Path> file;
  private volatile Grants grants;
  private volatile Function<TlsPeer, Optional<Role>> enrolled = peer -> Optional.empty();
  private Optional<String> lastText = Optional.empty();
  private Optional<String> reported = Optional.empty();
  private Optional<ScheduledExecutorService> watch = Optional.empty();

  private AccessControl(Optional<Path> file, Grants grants) {
    this.file = file;
    this.grants = grants;
  }

  /**
   * The roles without a file: root, the controller's own user and the group "heddle" may do
   * everything over plain TCP from this machine. Other clients have no role.
   */
  public static AccessControl withoutFile() {
    return new AccessControl(Optional.empty(), Grants.DEFAULT);
  }

  /**
   * The roles that the file grants, and no others.
   *
   * @throws AccessException if the file cannot be used
   */
  public static AccessControl of(Path file) throws AccessException {
    var access = new AccessControl(Optional.of(file), Grants.DEFAULT);
    access.reload(file);
    return access;
  }

  /**
   * Sets the roles for certificates of the cluster's own authority. The file does not apply to
   * them.
   */
  public void enrol(Function<TlsPeer, Optional<Role>> roles) {
    enrolled = roles;
  }

  ClientIdentity enrolled(TlsPeer peer) {
    return new ClientIdentity(
        Origin.Proof.CERTIFICATE,
        peer.names().stream().findFirst().orElse(""),
        enrolled.apply(peer));
  }

  Optional<Path> file() {
    return file;
  }

  Grants grants() {
    return grants;
  }

  /**
   * Starts to check the file for changes.
   *
   * @param onProblem receives the error in the file whenever it changes; empty if there is none
   */
  public synchronized void watch(Duration every, Consumer<Optional<String>> onProblem) {
    if (file.isEmpty()) {
      return;
    }
    var thread = BackgroundTasks.thread("heddle-access-watch");
    watch = Optional.of(thread);
    BackgroundTasks.repeat(
        thread, () -> check(file.get(), onProblem), 0, every.toMillis(), TimeUnit.MILLISECONDS);
  }

  private synchronized void check(Path from, Consumer<Optional<String>> onProblem) {
    Optional<String> found = Optional.empty();
    try {
      reload(from);
    } catch (AccessException e) {
      found = Optional.of(e.getMessage() + "; the previous roles stay in use");
    } catch (RuntimeException e) {
      found = Optional.of(SETTING + " (" + from + ") cannot be checked: " + e);
    }
    if (!found.equals(reported)) {
      reported = found;
      onProblem.accept(found);
    }
  }

  private synchronized void reload(Path from) throws AccessException {
    var text = text(from);
    if (!lastText.equals(Optional.of(text))) {
      try {
        grants = Grants.parse(text);
      } catch (AccessException e) {
        throw new AccessException(SETTING + " (" + from + "), " + e.getMessage(), e);
      }
      lastText = Optional.of(text);
    }
  }

  private static String text(Path from) throws AccessException {
    var source = SETTING + " (" + from + ")";
    try {
      if (Files.size(from) > FILE_BYTES) {
        throw new AccessException(source + " has more than " + FILE_BYTES + " bytes");
      }
      return UnicodeText.read(from);
    } catch (NoSuchFileException e) {
      throw new AccessException(source + ": there is no such file", e);
    } catch (IOException e) {
      throw new AccessException(source + " cannot be read: " + e.getMessage(), e);
    }
  }

  /** Stops checking the file. */
  @Override
  public synchronized void close() {
    watch.ifPresent(ScheduledExecutorService::shutdownNow);
    watch = Optional.empty();
  }
}
