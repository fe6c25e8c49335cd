package io.heddle.console;

import io.heddle.model.analysis.AccessAnalysis;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.change.PastChanges;
import io.heddle.model.change.Planner;
import io.heddle.model.observation.ConnectionReader;
import io.heddle.model.store.Store;
import io.heddle.northbound.command.ChangeCommands;
import io.heddle.northbound.command.CommandFiles;
import io.heddle.northbound.rowfile.FileChange;
import io.heddle.northbound.rowfile.ResourceFile;
import io.heddle.v1.Transaction;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** What the commands about files, plans and the history have in common. */
final class ConsoleChanges {
  /** The time between two lines about the progress of a first plan. */
  private static final Duration PROGRESS = Duration.ofSeconds(3);

  private ConsoleChanges() {}

  /** Reads a file or directory. */
  static FileChange read(String file, ResourceFile.Options options, boolean force) {
    var change = CommandFiles.change(Optional.of(Path.of(file)), options, force);
    if (change instanceof FileChange.Plain(var rows) && rows.transaction().getObservation()) {
      throw new IllegalArgumentException(file + ": only Heddle itself can write observations");
    }
    return change;
  }

  /** Karaf leaves an option empty if it is not given. */
  static Optional<String> given(String option) {
    return Optional.of(option).filter(text -> !text.isEmpty());
  }

  /** The history with every commit that was acknowledged before. */
  static PastChanges past(HeddleCommand command) {
    return new PastChanges(available(() -> command.service(Store.class).fresh().join()));
  }

  static Planner.Planned plan(HeddleCommand command, Transaction transaction) {
    long revision = past(command).snapshot().revision();
    var analysis = command.service(AccessAnalysis.class);
    var planner = new Planner(command.service(Reachability.class), analysis);
    try {
      var forecast = available(() -> planner.forecast(transaction, revision).join());
      var traffic = command.service(ConnectionReader.class).traffic().join();
      var planned = available(() -> planner.plan(transaction, forecast, traffic, System::nanoTime));
      // Karaf connects this stream with the session. The plan itself may be JSON.
      return available(() -> await(planned, PROGRESS, analysis::firstPlan, System.err::println));
    } catch (Planner.RefusedException refused) {
      throw LocalController.refusal(refused.refusal().violations());
    }
  }

  /** Waits for a plan without a time limit, and prints each new progress of a first plan. */
  static <T> T await(
      CompletableFuture<T> plan,
      Duration poll,
      Supplier<OptionalInt> progress,
      Consumer<String> print) {
    var shown = OptionalInt.empty();
    while (true) {
      try {
        return plan.get(poll.toNanos(), TimeUnit.NANOSECONDS);
      } catch (TimeoutException unanswered) {
        var percent = progress.get();
        if (percent.isPresent() && !percent.equals(shown)) {
          print.accept(ChangeCommands.firstPlanProgress(percent.getAsInt()));
          shown = percent;
        }
      } catch (ExecutionException e) {
        throw new CompletionException(e.getCause());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalArgumentException("interrupted", e);
      }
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
