package io.heddle.northbound.collector;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import io.heddle.model.cluster.Membership;
import io.heddle.model.observation.ObservationLimits;
import io.heddle.model.observation.Observations;
import io.heddle.model.observation.Traffic;
import io.heddle.model.store.Store;
import io.heddle.v1.MemberTraffic;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * Collects all sums of all members. A question is a number. Its answer is that number and a
 * compressed {@link MemberTraffic}.
 */
final class ClusterTraffic implements AutoCloseable {
  private final Observations own;
  private final Store store;
  private final Membership membership;
  private final Executor work;
  private final MemberQuestions<byte[]> questions;

  /**
   * @param work runs what the messenger's thread must not wait for
   * @param asked does the same for questions, and may drop some
   */
  ClusterTraffic(
      Observations own,
      Store store,
      Membership membership,
      MemberQuestions<byte[]> questions,
      Executor work,
      Executor asked) {
    this.own = own;
    this.store = store;
    this.membership = membership;
    this.work = work;
    this.questions = questions;
    questions.listen(
        question -> asked.execute(() -> questions.answer(Bytes.concat(question, packed()))),
        answer -> {
          long number = answer.getLong();
          var rest = new byte[answer.remaining()];
          answer.get(rest);
          return Map.entry(number, rest);
        });
  }

  CompletableFuture<Traffic> read() {
    return questions
        .ask(
            CompletableFuture.completedFuture(new byte[0]),
            Longs::toByteArray,
            ObservationLimits.TRAFFIC_TIME)
        .thenApplyAsync(
            answers ->
                Traffic.of(
                    answers.given().stream().map(this::unpacked).toList(),
                    answers.silent(),
                    store.snapshot()),
            work);
  }

  private MemberTraffic here() {
    return own.traffic().toBuilder().setMember(membership.view().self()).build();
  }

  /** Names repeat in most sums, and the answer shares its connection with the Raft log. */
  private byte[] packed() {
    var bytes = new ByteArrayOutputStream();
    try (var out = new DeflaterOutputStream(bytes)) {
      here().writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  /** No bytes stand for this member's own sums. */
  private MemberTraffic unpacked(byte[] answer) {
    if (answer.length == 0) {
      return here();
    }
    try (var in = new InflaterInputStream(new ByteArrayInputStream(answer))) {
      return MemberTraffic.parseFrom(in);
    } catch (IOException e) {
      throw new UncheckedIOException("the sums of another member are malformed", e);
    }
  }

  @Override
  public void close() {
    questions.close();
  }
}
