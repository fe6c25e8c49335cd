package io.heddle.northbound.raft;

import io.heddle.northbound.raft.settings.StoreOpenException;
import io.heddle.northbound.raft.settings.StoreOpenException.Reason;
import io.heddle.northbound.raft.settings.StoreSettings;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** Explains to operators why a store cannot be opened, and what they can do. */
final class OpenFailures {
  private final StoreSettings settings;

  OpenFailures(StoreSettings settings) {
    this.settings = settings;
  }

  /**
   * Explains an exception that ended the opening of the store.
   *
   * @param damage why the stored data cannot be used, if that is known
   */
  StoreOpenException of(Exception e, Optional<String> damage) {
    if (e instanceof StoreOpenException known) {
      return known;
    }
    if (e instanceof InterruptedException) {
      Thread.currentThread().interrupt();
    }
    if (e instanceof TimeoutException) {
      return timeout(e);
    }
    var cause = e instanceof ExecutionException && e.getCause() != null ? e.getCause() : e;
    return damage.map(why -> damage(why, cause)).orElseGet(() -> inaccessible(cause));
  }

  StoreOpenException inaccessible(Throwable cause) {
    if (cause instanceof InterruptedException) {
      Thread.currentThread().interrupt();
    }
    return new StoreOpenException(
        Reason.INACCESSIBLE,
        "The store in " + settings.data() + " cannot be opened: " + cause,
        cause);
  }

  StoreOpenException timeout(Throwable cause) {
    return new StoreOpenException(
        Reason.TIMEOUT,
        "The store in "
            + settings.data()
            + " is not ready and has made no progress for "
            + settings.openTimeout().toSeconds()
            + " s"
            + (settings.peers().isEmpty()
                ? "."
                : ": is a majority of " + settings.peers().keySet() + " running and reachable?"),
        cause);
  }

  StoreOpenException damage(String why, Throwable cause) {
    return new StoreOpenException(
        Reason.DAMAGED,
        "The store in " + settings.data() + " is damaged: " + why + ". Restore it from a backup.",
        cause);
  }
}
