package io.heddle.northbound.collector;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import io.heddle.model.activity.ActivityLimits;
import io.heddle.model.activity.ActivityReader;
import io.heddle.model.activity.ActivityReport;
import io.heddle.model.bgp.BgpState;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Membership;
import io.heddle.model.counter.TrafficTotals;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.MemberActivity;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Asks all members what they and their hosts do. A question is a number, and an answer begins with
 * it.
 */
public final class ClusterActivity implements ActivityReader, AutoCloseable {

  private final Supplier<MemberActivity> own;
  private final BgpState bgp;
  private final TrafficTotals traffic;
  private final Membership membership;
  private final MemberQuestions<MemberActivity> questions;

  /**
   * @param own describes this member
   */
  public ClusterActivity(
      Supplier<MemberActivity> own,
      BgpState bgp,
      TrafficTotals traffic,
      Membership membership,
      MemberMessenger messenger,
      Scheduler scheduler) {
    this.bgp = bgp;
    this.traffic = traffic;
    this.own = own;
    this.membership = membership;
    this.questions = new MemberQuestions<>("activity", membership, messenger, scheduler);
    questions.listen(
        this::asked, answer -> Map.entry(answer.getLong(), MemberActivity.parseFrom(answer)));
  }

  @Override
  public CompletableFuture<ActivityReport> read() {
    return questions
        .ask(
            CompletableFuture.completedFuture(self()),
            Longs::toByteArray,
            ActivityLimits.MEMBER_TIME)
        .thenApply(answers -> new ActivityReport(answers.given(), answers.silent()));
  }

  @Override
  public BgpState bgp() {
    return bgp;
  }

  @Override
  public TrafficTotals traffic() {
    return traffic;
  }

  private MemberActivity self() {
    var name = membership.view().self();
    return own.get().toBuilder().setMember(name).addAllBgpSessions(bgp.sessions()).build();
  }

  private void asked(byte[] question) {
    if (question.length == Long.BYTES) {
      questions.answer(Bytes.concat(question, self().toByteArray()));
    }
  }

  @Override
  public void close() {
    questions.close();
  }
}
