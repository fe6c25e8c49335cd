package io.heddle.console;

import io.heddle.model.analysis.AccessAnalysis;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.change.PastChanges;
import io.heddle.model.change.Planner;
import io.heddle.model.observation.ConnectionReader;
import io.heddle.model.store.Store;
import io.heddle.northbound.command.CommandFiles;
import io.heddle.northbound.rowfile.RowFile;
import io.heddle.v1.Transaction;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** What the commands about files, plans and the history have in common. */
final class ConsoleChanges {
  private ConsoleChanges() {}

  /**
   * Reads the rows of a file.
   *
   * @param owner empty for the file's own
   */
  static RowFile read(String file, boolean prune, String owner) {
    var rows = CommandFiles.rows(Optional.of(Path.of(file)), prune, given(owner));
    if (rows.transaction().getObservation()) {
      throw new IllegalArgumentException(file + ": only Heddle itself can write observations");
    }
    return rows;
  }

  /** Karaf leaves an option empty if it is not given. */
  static Optional<String> given(String option) {
    return Optional.of(option).filter(text -> !text.isEmpty());
  }

  /** The history with every commit that was acknowledged before. */
  static PastChanges past(HeddleCommand command) {
    var past = new PastChanges(available(() -> command.service(Store.class).fresh().join()));
    if (past.lack().isPresent()) {
      throw new IllegalArgumentException(past.lack().get());
    }
    return past;
  }

  static Planner.Planned plan(HeddleCommand command, Transaction transaction) {
    long revision = past(command).snapshot().revision();
    var planner =
        new Planner(command.service(Reachability.class), command.service(AccessAnalysis.class));
    try {
      var forecast = available(() -> planner.forecast(transaction, revision).join());
      var traffic = command.service(ConnectionReader.class).traffic().join();
      return available(() -> planner.plan(transaction, forecast, traffic, System::nanoTime).join());
    } catch (Planner.RefusedException refused) {
      throw LocalController.refusal(refused.refusal().violations());
    }
  }

  static <T> T available(Supplier<T> call) {
    try {
      return call.get();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Store.UnavailableException unavailable) {
        throw new IllegalArgumentException(unavailable.getMessage(), e);
      }
      throw e;
    }
  }
}
