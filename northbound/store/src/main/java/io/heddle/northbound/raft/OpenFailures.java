package io.heddle.northbound.raft;

import io.heddle.northbound.raft.settings.StoreOpenException;
import io.heddle.northbound.raft.settings.StoreOpenException.Reason;
import io.heddle.northbound.raft.settings.StoreSettings;
import java.util.concurrent.CompletionException;

/** Explains to operators why a store cannot be opened, and what they can do. */
final class OpenFailures {
  private final StoreSettings settings;

  OpenFailures(StoreSettings settings) {
    this.settings = settings;
  }

  /** Explains an exception that ended the opening of the store. */
  StoreOpenException of(Throwable failure) {
    var cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (!(cause instanceof StoreOpenException known)) {
      return new StoreOpenException(
          Reason.INACCESSIBLE,
          "The store in " + settings.data() + " cannot be opened: " + cause,
          cause);
    }
    return known.reason() == Reason.DAMAGED
        ? new StoreOpenException(
            Reason.DAMAGED,
            "The store in %s is damaged: %s; %s."
                .formatted(
                    settings.data(),
                    known.getMessage(),
                    StoreOpenException.remedy(!settings.peers().isEmpty())),
            known)
        : known;
  }

  /**
   * @param waitsFor why the member is not admitted; empty if it is
   */
  StoreOpenException timeout(String waitsFor) {
    long seconds = settings.openTimeout().toSeconds();
    var hint =
        settings.peers().isEmpty()
            ? "."
            : ": is a majority of " + settings.members() + " running and reachable?";
    return new StoreOpenException(
        Reason.TIMEOUT,
        "The store in "
            + settings.data()
            + " is not ready "
            + (waitsFor.isEmpty()
                ? "and has made no progress for " + seconds + " s" + hint
                : "after " + seconds + " s: " + waitsFor + "."));
  }
}
