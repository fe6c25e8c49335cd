package io.heddle.analysis.capture;

import io.heddle.analysis.capture.Collected.Stage;
import io.heddle.analysis.explain.Way;
import io.heddle.model.analysis.CaptureLimits;
import io.heddle.model.counter.CounterReader;
import io.heddle.model.counter.CounterReport;
import io.heddle.model.progress.Progress;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Timings;
import io.heddle.v1.Capture;
import io.heddle.v1.CaptureEvent;
import io.heddle.v1.CaptureResult;
import io.heddle.v1.CaptureStart;
import io.heddle.v1.Chassis;
import io.heddle.v1.HostCopies;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Origin;
import io.heddle.v1.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The steps of one capture, on the member that its client has called. Runs on one loop. */
final class Session {
  /** After this time, the cached flows of a switch follow a change of its tables. */
  private static final Duration SETTLING = Timings.REVALIDATION.multipliedBy(2);

  /** How long hosts may take to change their flows. */
  private static final Duration INSTALLING = Duration.ofSeconds(20);

  /** The parts that all captures of a member use. */
  record Shared(
      Store store, Progress progress, CompiledFlows flows, Scheduler scheduler, Loop loop) {}

  private final Shared shared;
  private final UUID uuid;
  private final Subject subject;
  private final Capture row;
  private final CounterReader counters;
  private final Predicate<CaptureEvent> client;
  private final Points points;
  private final Completeness completeness;
  private final Collected collected;
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();

  /** Whether the hosts had the flows for the whole time. */
  private boolean whole = true;

  private boolean committed;

  /**
   * @param row that of the subject, with its member and key
   */
  Session(
      Shared shared,
      Subject subject,
      Capture row,
      CounterReader counters,
      Predicate<CaptureEvent> client) {
    this.shared = shared;
    this.uuid = shared.scheduler().uuid();
    this.subject = subject;
    this.row = row;
    this.counters = counters;
    this.client = client;
    this.points = new Points(subject, shared.store().snapshot());
    this.completeness =
        new Completeness(row.getCaptureKey(), subject.way().map(Way::hosts).orElse(Set.of()));
    this.collected = new Collected(subject, points, completeness, client);
  }

  UUID uuid() {
    return uuid;
  }

  int key() {
    return row.getCaptureKey();
  }

  /** Completes after the result. */
  CompletableFuture<Void> run(Origin origin) {
    var loop = shared.loop();
    return meters()
        .thenAcceptAsync(completeness::began, loop)
        .thenComposeAsync(_ -> commit(opening(origin)), loop)
        .thenRunAsync(() -> committed = true, loop)
        .thenComposeAsync(
            _ -> pause(subject.way().isPresent() ? SETTLING : Timings.REVALIDATION), loop)
        .thenComposeAsync(_ -> watch(), loop)
        .thenComposeAsync(_ -> subject.way().isPresent() ? judge() : count(), loop)
        .thenAcceptAsync(
            result -> send(CaptureEvent.newBuilder().setResult(collected.withUnsent(result))),
            loop);
  }

  void stop() {
    stopped.complete(null);
  }

  /** Ends without a result, because the client is gone. */
  void abandon() {
    stopped.cancel(false);
  }

  /** Ends the capture if the leader has deleted its row, because this member seemed to be gone. */
  void check(Snapshot snapshot) {
    if (committed
        && collected.stage() != Stage.ENDED
        && snapshot.get(Capture.class, uuid).isEmpty()) {
      whole = false;
      stop();
    }
  }

  void copied(List<HostCopies.Copy> copies) {
    collected.add(copies);
    if (collected.isFull()) {
      collected.enter(Stage.REPLYING);
      stop();
    }
  }

  private Transaction opening(Origin origin) {
    var transaction = Edit.observation(Edit.put(uuid, row)).toBuilder().setOrigin(origin);
    var marked = LogicalSwitchPort.newBuilder().setCapture(uuid.toString()).build();
    for (var port : subject.ports()) {
      var now = shared.store().snapshot().row(LogicalSwitchPort.class, port.uuid()).orElse(port);
      var other =
          Optional.of(now.as(LogicalSwitchPort.class))
              .filter(LogicalSwitchPort::hasCapture)
              .flatMap(
                  used ->
                      shared
                          .store()
                          .snapshot()
                          .get(Capture.class, UUID.fromString(used.getCapture())));
      if (other.isPresent()) {
        throw new IllegalStateException(
            "the port %s is a part of another capture (%s, on member %s); end that one first"
                .formatted(port.name(), other.get().getDescription(), other.get().getMember()));
      }
      transaction
          .addOperations(Edit.update(port.uuid(), marked, "capture"))
          .addPreconditions(Edit.unchanged(LogicalSwitchPort.class, port.uuid(), now.version()));
    }
    return transaction.build();
  }

  /** Completes when the hosts have the flows, or when they should have. */
  private CompletableFuture<Void> commit(Transaction transaction) {
    return shared
        .store()
        .commit(transaction)
        .thenCompose(
            outcome ->
                switch (outcome) {
                  case Outcome.Committed(var receipt) -> installed(receipt.getRevision());
                  case Outcome.Refused refused ->
                      throw new IllegalStateException(
                          "the capture is refused: " + refused.violations().getFirst().message());
                  case Outcome.Executed executed -> installed(executed.revision());
                });
  }

  private CompletableFuture<Void> installed(long revision) {
    var installed = shared.progress().whenInstalled(revision);
    return shared
        .scheduler()
        .completeOnTimeout(installed.thenApply(_ -> true), false, INSTALLING)
        .thenAcceptAsync(
            done -> {
              whole &= done;
              installed.cancel(false);
            },
            shared.loop());
  }

  private CompletableFuture<Void> watch() {
    collected.enter(Stage.RUNNING);
    var start =
        CaptureStart.newBuilder().setUuid(uuid.toString()).setDescription(row.getDescription());
    send(CaptureEvent.newBuilder().setStart(start));
    var time = Duration.ofSeconds(subject.request().getSeconds());
    return shared
        .scheduler()
        .completeOnTimeout(stopped, null, time.isZero() ? CaptureLimits.TIME : time);
  }

  private CompletableFuture<CaptureResult> count() {
    return close().thenApply(collected::counted);
  }

  /** Lets the last packets arrive, and traces a lost one before the flows of the capture go. */
  private CompletableFuture<CaptureResult> judge() {
    var loop = shared.loop();
    // The copies of the last packets may still be at other members.
    return pause(Timings.REVALIDATION)
        .thenRunAsync(() -> collected.enter(Stage.REPLYING), loop)
        .thenComposeAsync(_ -> pause(SETTLING), loop)
        .thenRunAsync(() -> collected.enter(Stage.ARRIVING), loop)
        .thenComposeAsync(_ -> pause(SETTLING), loop)
        .thenComposeAsync(_ -> predict(collected.verdict()), loop)
        .thenComposeAsync(
            prediction ->
                refusals(prediction)
                    .thenComposeAsync(
                        refused ->
                            close()
                                .thenApply(incomplete -> result(prediction, refused, incomplete)),
                        loop),
            loop);
  }

  private CaptureResult result(Prediction prediction, long refused, List<String> incomplete) {
    return collected
        .verdict()
        .result(new Verdict.Evidence(incomplete, completeness.unnoticed(), prediction, refused));
  }

  private CompletableFuture<Prediction> predict(Verdict verdict) {
    return verdict
        .question()
        .map(
            question ->
                shared
                    .flows()
                    .read(
                        (snapshot, network) ->
                            Prediction.of(
                                question,
                                verdict.isAboutReplies(),
                                uuid,
                                points,
                                snapshot,
                                network)))
        .orElse(CompletableFuture.completedFuture(Prediction.NONE));
  }

  /** The packets that the ACL of a prediction has really refused. */
  private CompletableFuture<Long> refusals(Prediction prediction) {
    return prediction
        .acl()
        .map(acl -> counters.read(Set.of(acl)).thenApply(report -> report.of(acl).packets()))
        .orElse(CompletableFuture.completedFuture(0L));
  }

  /** Removes the flows, and returns the names of the hosts of which copies are missing. */
  private CompletableFuture<List<String>> close() {
    var loop = shared.loop();
    check(shared.store().snapshot());
    collected.enter(Stage.ENDED);
    var removed =
        shared.store().snapshot().get(Capture.class, uuid).isEmpty()
            ? CompletableFuture.<Void>completedFuture(null)
            : commit(Edit.observation(Edit.delete(Capture.class, uuid)));
    return removed
        .thenComposeAsync(_ -> pause(SETTLING), loop)
        .thenComposeAsync(_ -> meters(), loop)
        .thenApplyAsync(
            report -> {
              completeness.ended(report);
              var hosts = completeness.lacking().stream().map(points::host).sorted().toList();
              return whole || !hosts.isEmpty() ? hosts : List.of("hosts that got their flows late");
            },
            loop);
  }

  private CompletableFuture<CounterReport> meters() {
    return counters.read(
        completeness.question(shared.store().snapshot().rows(Chassis.class).keySet()));
  }

  private CompletableFuture<Void> pause(Duration time) {
    return shared.scheduler().completeOnTimeout(new CompletableFuture<>(), null, time);
  }

  private void send(CaptureEvent.Builder event) {
    var unused = client.test(event.build());
  }
}
