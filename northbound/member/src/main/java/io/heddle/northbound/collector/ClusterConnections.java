package io.heddle.northbound.collector;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Membership;
import io.heddle.model.observation.ConnectionFilter;
import io.heddle.model.observation.ConnectionReader;
import io.heddle.model.observation.ObservationLimits;
import io.heddle.model.observation.Observations;
import io.heddle.model.observation.Traffic;
import io.heddle.model.store.Store;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.ConnectionQuery;
import io.heddle.v1.ConnectionReport;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges the connections that all members have observed. A question is a number and a query, and an
 * answer is the same number and a report.
 */
public final class ClusterConnections implements ConnectionReader, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterConnections.class);

  /** Questions of other members that wait at most; further ones get no answer. */
  private static final int WAITING = 64;

  private final Observations own;
  private final Store store;
  private final MemberQuestions<ConnectionReport> questions;

  /** Searches the sums for other members, because the messenger's thread must not wait. */
  private final Loop searching;

  private final AtomicInteger waiting = new AtomicInteger();
  private final ClusterTraffic traffic;

  public ClusterConnections(
      Observations own,
      Store store,
      Membership membership,
      MemberMessenger messenger,
      Scheduler scheduler) {
    this.searching = scheduler.loop("heddle-connections");
    this.own = own;
    this.store = store;
    this.questions = new MemberQuestions<>("connections", membership, messenger, scheduler);
    questions.listen(
        question -> queue(() -> asked(question)),
        answer -> Map.entry(answer.getLong(), ConnectionReport.parseFrom(answer)));
    var all = new MemberQuestions<byte[]>("traffic", membership, messenger, scheduler);
    this.traffic = new ClusterTraffic(own, store, membership, all, searching, this::queue);
  }

  @Override
  public CompletableFuture<Traffic> traffic() {
    return traffic.read();
  }

  @Override
  public CompletableFuture<ConnectionReport> read(ConnectionQuery query) {
    var filter = new ConnectionFilter(query);
    var here = CompletableFuture.completedFuture(own.read(filter));
    return questions
        .ask(here, number -> numbered(number, query), ObservationLimits.MEMBER_TIME)
        .thenApply(
            answers ->
                filter.merge(answers.given(), store.snapshot()).toBuilder()
                    .addAllSilentMembers(answers.silent())
                    .build());
  }

  private static byte[] numbered(long number, Message message) {
    var bytes = message.toByteArray();
    return ByteBuffer.allocate(Long.BYTES + bytes.length).putLong(number).put(bytes).array();
  }

  private void queue(Runnable answering) {
    if (waiting.getAndUpdate(count -> Math.min(count + 1, WAITING)) < WAITING) {
      searching.execute(
          () -> {
            waiting.decrementAndGet();
            answering.run();
          });
    }
  }

  private void asked(byte[] question) {
    try {
      var rest = ByteBuffer.wrap(question);
      long number = rest.getLong();
      var filter = new ConnectionFilter(ConnectionQuery.parseFrom(rest));
      questions.answer(numbered(number, own.read(filter)));
    } catch (InvalidProtocolBufferException | RuntimeException e) {
      LOG.warn("Another member's request for connections cannot be answered", e);
    }
  }

  @Override
  public void close() {
    questions.close();
    traffic.close();
    searching.finish();
  }
}
