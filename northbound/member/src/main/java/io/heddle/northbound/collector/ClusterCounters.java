package io.heddle.northbound.collector;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Membership;
import io.heddle.model.counter.CounterLimits;
import io.heddle.model.counter.CounterReader;
import io.heddle.model.counter.CounterReport;
import io.heddle.model.counter.RowCount;
import io.heddle.northbound.collector.message.CountedRow;
import io.heddle.northbound.collector.message.CounterAnswer;
import io.heddle.northbound.collector.message.CounterQuestion;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds up the counters of all hosts. Each member reads the switches that it controls, and sends the
 * sums to the member that asks.
 */
public final class ClusterCounters implements CounterReader, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterCounters.class);
  private static final int UUID_BYTES = 2 * Long.BYTES;

  private final CounterReader own;
  private final MemberQuestions<CounterReport> questions;

  /**
   * @param own reads the switches that this member controls
   */
  public ClusterCounters(
      CounterReader own, Membership membership, MemberMessenger messenger, Scheduler scheduler) {
    this.own = own;
    this.questions = new MemberQuestions<>("counters", membership, messenger, scheduler);
    questions.listen(this::asked, ClusterCounters::decode);
  }

  @Override
  public CompletableFuture<CounterReport> read(Set<UUID> rows) {
    var question = CounterQuestion.newBuilder().setRows(bytes(rows));
    return questions
        .ask(
            own.read(rows),
            number -> question.setNumber(number).build().toByteArray(),
            CounterLimits.MEMBER_TIME)
        .thenApply(answers -> answers.given().stream().reduce(CounterReport::plus).orElseThrow());
  }

  private void asked(byte[] message) {
    try {
      var question = CounterQuestion.parseFrom(message);
      BackgroundTasks.whenComplete(
          own.read(uuids(question.getRows())),
          (report, failure) -> {
            if (failure == null) {
              questions.answer(answer(question.getNumber(), report).toByteArray());
            } else {
              LOG.error("The counters of this member's switches cannot be read", failure);
            }
          });
    } catch (InvalidProtocolBufferException e) {
      LOG.warn("Another member's request for counters is malformed", e);
    }
  }

  private static CounterAnswer answer(long number, CounterReport report) {
    var answer = CounterAnswer.newBuilder().setNumber(number).setChassis(bytes(report.chassis()));
    report
        .rows()
        .forEach(
            (row, count) ->
                answer.addRows(
                    CountedRow.newBuilder()
                        .setRow(bytes(Set.of(row)))
                        .setPackets(count.packets())
                        .setBytes(count.bytes())
                        .setReplyPackets(count.replyPackets())
                        .setReplyBytes(count.replyBytes())));
    return answer.build();
  }

  private static Map.Entry<Long, CounterReport> decode(ByteBuffer message)
      throws InvalidProtocolBufferException {
    var answer = CounterAnswer.parseFrom(message);
    var rows = new HashMap<UUID, RowCount>();
    for (var counted : answer.getRowsList()) {
      var count =
          new RowCount(
              counted.getPackets(),
              counted.getBytes(),
              counted.getReplyPackets(),
              counted.getReplyBytes());
      uuids(counted.getRow()).forEach(row -> rows.put(row, count));
    }
    return Map.entry(answer.getNumber(), new CounterReport(uuids(answer.getChassis()), rows));
  }

  private static ByteString bytes(Collection<UUID> uuids) {
    var bytes = ByteBuffer.allocate(UUID_BYTES * uuids.size());
    uuids.forEach(
        uuid ->
            bytes.putLong(uuid.getMostSignificantBits()).putLong(uuid.getLeastSignificantBits()));
    return ByteString.copyFrom(bytes.flip());
  }

  private static Set<UUID> uuids(ByteString bytes) {
    var uuids = new HashSet<UUID>();
    var rest = bytes.asReadOnlyByteBuffer();
    while (rest.remaining() >= UUID_BYTES) {
      uuids.add(new UUID(rest.getLong(), rest.getLong()));
    }
    return uuids;
  }

  @Override
  public void close() {
    questions.close();
  }
}
