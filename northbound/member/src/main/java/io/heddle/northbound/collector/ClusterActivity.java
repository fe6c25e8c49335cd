package io.heddle.northbound.collector;

import com.google.protobuf.InvalidProtocolBufferException;
import io.heddle.model.activity.ActivityLimits;
import io.heddle.model.activity.ActivityReader;
import io.heddle.model.activity.ActivityReport;
import io.heddle.model.bgp.BgpState;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Membership;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.MemberActivity;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks all members what they and their hosts do. A question is a number, and an answer begins with
 * it.
 */
public final class ClusterActivity implements ActivityReader, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterActivity.class);
  private static final String QUESTIONS = "activity-of";
  private static final String ANSWERS = "activity";

  private final Supplier<MemberActivity> own;
  private final Scheduler scheduler;
  private final BgpState bgp;
  private final Membership membership;
  private final MemberMessenger messenger;
  private final MemberMessenger.Listening questions;
  private final MemberMessenger.Listening answers;

  /** Awaited answers by the number of the question and by member. */
  private final Map<Long, Map<String, CompletableFuture<Optional<MemberActivity>>>> open =
      new ConcurrentHashMap<>();

  /**
   * @param own describes this member
   */
  public ClusterActivity(
      Supplier<MemberActivity> own,
      BgpState bgp,
      Membership membership,
      MemberMessenger messenger,
      Scheduler scheduler) {
    this.scheduler = scheduler;
    this.bgp = bgp;
    this.own = own;
    this.membership = membership;
    this.messenger = messenger;
    this.questions = messenger.listen(QUESTIONS, (member, message) -> asked(message));
    this.answers = messenger.listen(ANSWERS, this::answered);
  }

  @Override
  public CompletableFuture<ActivityReport> read() {
    var view = membership.view();
    var awaited = new TreeMap<String, CompletableFuture<Optional<MemberActivity>>>();
    for (var member : view.members()) {
      boolean live = view.live().contains(member) && !member.equals(view.self());
      awaited.put(
          member,
          live ? new CompletableFuture<>() : CompletableFuture.completedFuture(Optional.empty()));
    }
    awaited.put(view.self(), CompletableFuture.completedFuture(Optional.of(self(view.self()))));
    long number = scheduler.random().nextLong();
    if (awaited.values().stream().anyMatch(answer -> !answer.isDone())) {
      open.put(number, awaited);
      messenger.send(QUESTIONS, ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    var inTime =
        awaited.values().stream()
            .map(
                answer ->
                    scheduler.completeOnTimeout(
                        answer, Optional.empty(), ActivityLimits.MEMBER_TIME))
            .toArray(CompletableFuture[]::new);
    return CompletableFuture.allOf(inTime)
        .whenComplete((nothing, failure) -> open.remove(number))
        .thenApply(nothing -> report(awaited));
  }

  @Override
  public BgpState bgp() {
    return bgp;
  }

  private MemberActivity self(String name) {
    return own.get().toBuilder().setMember(name).addAllBgpSessions(bgp.sessions()).build();
  }

  private static ActivityReport report(
      Map<String, CompletableFuture<Optional<MemberActivity>>> answers) {
    var members = new ArrayList<MemberActivity>();
    var silent = new ArrayList<String>();
    answers.forEach(
        (member, answer) ->
            answer
                .getNow(Optional.empty())
                .ifPresentOrElse(members::add, () -> silent.add(member)));
    return new ActivityReport(members, silent);
  }

  private void asked(byte[] question) {
    if (question.length == Long.BYTES) {
      var answer = self(membership.view().self()).toByteArray();
      messenger.send(
          ANSWERS,
          ByteBuffer.allocate(Long.BYTES + answer.length).put(question).put(answer).array());
    }
  }

  private void answered(String member, byte[] message) {
    if (message.length < Long.BYTES) {
      return;
    }
    var rest = ByteBuffer.wrap(message);
    var awaited = open.getOrDefault(rest.getLong(), Map.of()).get(member);
    if (awaited != null) {
      try {
        awaited.complete(Optional.of(MemberActivity.parseFrom(rest)));
      } catch (InvalidProtocolBufferException e) {
        LOG.warn("The activity of member {} is malformed", member, e);
      }
    }
  }

  @Override
  public void close() {
    questions.close();
    answers.close();
  }
}
