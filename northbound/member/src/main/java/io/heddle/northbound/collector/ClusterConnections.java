package io.heddle.northbound.collector;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Membership;
import io.heddle.model.observation.ConnectionFilter;
import io.heddle.model.observation.ConnectionReader;
import io.heddle.model.observation.ObservationLimits;
import io.heddle.model.observation.Observations;
import io.heddle.model.store.Store;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.ConnectionQuery;
import io.heddle.v1.ConnectionReport;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges the connections that all members have observed. A question is a number and a query, and an
 * answer is the same number and a report.
 */
public final class ClusterConnections implements ConnectionReader, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterConnections.class);
  private static final String QUESTIONS = "connections-of";
  private static final String ANSWERS = "connections";

  /** Questions of other members that wait at most; further ones get no answer. */
  private static final int WAITING = 64;

  private final Scheduler scheduler;
  private final Observations own;
  private final Store store;
  private final Membership membership;
  private final MemberMessenger messenger;
  private final MemberMessenger.Listening questions;
  private final MemberMessenger.Listening answers;

  /** Searches the sums for other members, because the messenger's thread must not wait. */
  private final Loop searching;

  private final AtomicInteger waiting = new AtomicInteger();

  /** Awaited answers by the number of the question and by member. */
  private final Map<Long, Map<String, CompletableFuture<Optional<ConnectionReport>>>> open =
      new ConcurrentHashMap<>();

  public ClusterConnections(
      Observations own,
      Store store,
      Membership membership,
      MemberMessenger messenger,
      Scheduler scheduler) {
    this.scheduler = scheduler;
    this.searching = scheduler.loop("heddle-connections");
    this.own = own;
    this.store = store;
    this.membership = membership;
    this.messenger = messenger;
    this.questions = messenger.listen(QUESTIONS, (member, message) -> queue(message));
    this.answers = messenger.listen(ANSWERS, this::answered);
  }

  @Override
  public CompletableFuture<ConnectionReport> read(ConnectionQuery query) {
    var filter = new ConnectionFilter(query);
    var view = membership.view();
    var awaited = new TreeMap<String, CompletableFuture<Optional<ConnectionReport>>>();
    for (var member : view.members()) {
      var time = view.live().contains(member) ? ObservationLimits.MEMBER_TIME : Duration.ZERO;
      awaited.put(
          member, scheduler.completeOnTimeout(new CompletableFuture<>(), Optional.empty(), time));
    }
    awaited.put(view.self(), CompletableFuture.completedFuture(Optional.of(own.read(filter))));
    long number = scheduler.random().nextLong();
    if (awaited.size() > 1) {
      open.put(number, awaited);
      messenger.send(QUESTIONS, numbered(number, query));
    }
    return CompletableFuture.allOf(awaited.values().toArray(CompletableFuture[]::new))
        .whenComplete((nothing, failure) -> open.remove(number))
        .thenApply(nothing -> merged(filter, awaited));
  }

  private ConnectionReport merged(
      ConnectionFilter filter, Map<String, CompletableFuture<Optional<ConnectionReport>>> awaited) {
    var reports = new ArrayList<ConnectionReport>();
    var silent = new ArrayList<String>();
    awaited.forEach(
        (member, answer) ->
            answer
                .getNow(Optional.empty())
                .ifPresentOrElse(reports::add, () -> silent.add(member)));
    return filter.merge(reports, store.snapshot()).toBuilder().addAllSilentMembers(silent).build();
  }

  private static byte[] numbered(long number, Message message) {
    var bytes = message.toByteArray();
    return ByteBuffer.allocate(Long.BYTES + bytes.length).putLong(number).put(bytes).array();
  }

  private void queue(byte[] question) {
    if (waiting.getAndUpdate(count -> Math.min(count + 1, WAITING)) < WAITING) {
      searching.execute(
          () -> {
            waiting.decrementAndGet();
            asked(question);
          });
    }
  }

  private void asked(byte[] question) {
    try {
      var rest = ByteBuffer.wrap(question);
      long number = rest.getLong();
      var filter = new ConnectionFilter(ConnectionQuery.parseFrom(rest));
      messenger.send(ANSWERS, numbered(number, own.read(filter)));
    } catch (InvalidProtocolBufferException | RuntimeException e) {
      LOG.warn("Another member's request for connections cannot be answered", e);
    }
  }

  private void answered(String member, byte[] answer) {
    try {
      var rest = ByteBuffer.wrap(answer);
      var awaited = open.getOrDefault(rest.getLong(), Map.of()).get(member);
      if (awaited != null) {
        awaited.complete(Optional.of(ConnectionReport.parseFrom(rest)));
      }
    } catch (InvalidProtocolBufferException | BufferUnderflowException e) {
      LOG.warn("The connections of member {} are malformed", member, e);
    }
  }

  @Override
  public void close() {
    questions.close();
    answers.close();
    searching.close();
  }
}
