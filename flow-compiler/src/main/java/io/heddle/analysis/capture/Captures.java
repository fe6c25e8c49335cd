package io.heddle.analysis.capture;

import io.heddle.framework.punt.CopiedPacket;
import io.heddle.model.analysis.CaptureLimits;
import io.heddle.model.analysis.PacketCaptures;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Membership;
import io.heddle.model.counter.CounterReader;
import io.heddle.model.progress.Progress;
import io.heddle.model.schema.Row;
import io.heddle.model.store.Chore;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Capture;
import io.heddle.v1.CaptureEvent;
import io.heddle.v1.CaptureRequest;
import io.heddle.v1.HostCopies;
import io.heddle.v1.Origin;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The captures of a member. A row lasts only as long as its session: a member deletes the rows that
 * it no longer serves, and the leader deletes those of lost members.
 */
public final class Captures implements PacketCaptures, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Captures.class);
  private static final Duration TICK = Duration.ofSeconds(1);

  private final Store store;
  private final Membership membership;
  private final Loop loop;
  private final Session.Shared shared;
  private final CopyRelay relay;
  private final Chore cleaning;

  /** By UUID; used only on the loop. */
  private final Map<String, Session> sessions = new HashMap<>();

  public Captures(
      Store store,
      Membership membership,
      MemberMessenger messenger,
      Progress progress,
      CompiledFlows flows,
      Scheduler scheduler) {
    this.store = store;
    this.membership = membership;
    this.loop = scheduler.loop("heddle-captures");
    this.shared = new Session.Shared(store, progress, flows, scheduler, loop);
    this.relay = new CopyRelay(messenger, loop, scheduler.clock(), this::deliver);
    this.cleaning =
        Chore.committing(
            store,
            scheduler,
            loop,
            TICK,
            Chore.whileAny(Capture.class),
            this::clean,
            fault -> LOG.warn("Cannot delete the rows of ended captures", fault));
  }

  /** Takes a copy from a switch that this member controls. */
  public void copied(UUID chassis, CopiedPacket copy) {
    relay.add(chassis, copy);
  }

  private boolean deliver(String capture, List<HostCopies.Copy> copies) {
    var session = Optional.ofNullable(sessions.get(capture));
    session.ifPresent(own -> own.copied(copies));
    return session.isPresent();
  }

  @Override
  public CompletableFuture<Void> run(
      CaptureRequest request,
      Origin origin,
      CounterReader counters,
      Predicate<CaptureEvent> client) {
    if (Integer.toUnsignedLong(request.getSeconds()) > CaptureLimits.TIME.toSeconds()) {
      return CompletableFuture.failedFuture(
          new IllegalArgumentException(
              "a capture lasts at most " + CaptureLimits.TIME.toSeconds() + " seconds"));
    }
    var result = new CompletableFuture<Void>();
    BackgroundTasks.whenComplete(
        shared
            .flows()
            .read((snapshot, network) -> Subject.of(request, snapshot, network))
            .thenComposeAsync(subject -> start(subject, origin, counters, client, result), loop),
        (_, failure) -> {
          if (failure == null) {
            result.complete(null);
          } else {
            result.completeExceptionally(failure);
          }
        });
    return result;
  }

  private CompletableFuture<Void> start(
      Subject subject,
      Origin origin,
      CounterReader counters,
      Predicate<CaptureEvent> client,
      CompletableFuture<Void> result) {
    var row =
        subject.row().toBuilder().setMember(membership.view().self()).setCaptureKey(freeKey());
    var session = new Session(shared, subject, row.build(), counters, client);
    var name = session.uuid().toString();
    sessions.put(name, session);
    BackgroundTasks.whenCancelled(result, () -> loop.execute(session::abandon));
    return session.run(origin).whenCompleteAsync((_, _) -> sessions.remove(name), loop);
  }

  /** A random one, so that two members rarely want the same, and a meter rests after its use. */
  private int freeKey() {
    var used =
        Stream.concat(
                store.snapshot().values(Capture.class).map(Capture::getCaptureKey),
                sessions.values().stream().map(Session::key))
            .collect(Collectors.toSet());
    var free =
        IntStream.rangeClosed(1, CaptureLimits.CAPTURES)
            .filter(key -> !used.contains(key))
            .toArray();
    if (free.length == 0) {
      throw new IllegalStateException(
          CaptureLimits.CAPTURES + " captures are running; heddlectl list Capture shows them");
    }
    return free[shared.scheduler().random().nextInt(free.length)];
  }

  @Override
  public void stop(UUID capture) {
    loop.execute(
        () -> Optional.ofNullable(sessions.get(capture.toString())).ifPresent(Session::stop));
  }

  private CompletableFuture<Void> clean() {
    var snapshot = store.snapshot();
    sessions.values().forEach(session -> session.check(snapshot));
    var ended =
        snapshot.rows(Capture.class).values().stream()
            .filter(this::isOrphan)
            .map(row -> Edit.delete(Capture.class, row.uuid()))
            .toList();
    return ended.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : store.commit(Edit.observation(ended)).thenRun(() -> {});
  }

  private boolean isOrphan(Row row) {
    var view = membership.view();
    var member = row.as(Capture.class).getMember();
    return member.equals(view.self())
        ? !sessions.containsKey(row.uuid().toString())
        : view.leads() && !view.live().contains(member);
  }

  @Override
  public void close() {
    cleaning.close();
    relay.close();
    loop.close();
  }
}
