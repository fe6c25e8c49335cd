package io.heddle.northbound.collector;

import com.google.protobuf.InvalidProtocolBufferException;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Membership;
import io.heddle.runtime.Scheduler;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks all members about one subject. Each question has a number, which its answers repeat. */
final class MemberQuestions<A> implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberQuestions.class);

  /** Reads an answer and the number of its question. */
  interface Decoder<A> {
    Map.Entry<Long, A> read(ByteBuffer message) throws InvalidProtocolBufferException;
  }

  /** The answers, and the members that gave none; both in the order of the members' names. */
  record Answers<A>(List<A> given, List<String> silent) {}

  private final String subject;
  private final Membership membership;
  private final MemberMessenger messenger;
  private final Scheduler scheduler;
  private final List<MemberMessenger.Listening> listeners = new ArrayList<>();

  /** Awaited answers by the number of the question and by member. */
  private final Map<Long, Map<String, CompletableFuture<Optional<A>>>> open =
      new ConcurrentHashMap<>();

  MemberQuestions(
      String subject, Membership membership, MemberMessenger messenger, Scheduler scheduler) {
    this.subject = subject;
    this.membership = membership;
    this.messenger = messenger;
    this.scheduler = scheduler;
  }

  /** Begins to receive the questions and answers of other members. */
  void listen(Consumer<byte[]> asked, Decoder<A> answers) {
    listeners.add(messenger.listen(subject + "-of", (member, message) -> asked.accept(message)));
    listeners.add(
        messenger.listen(subject, (member, message) -> answered(member, message, answers)));
  }

  /** Awaits this member's own answer, and those of the other live members within the limit. */
  CompletableFuture<Answers<A>> ask(
      CompletableFuture<A> own, LongFunction<byte[]> question, Duration limit) {
    var view = membership.view();
    var awaited = new TreeMap<String, CompletableFuture<Optional<A>>>();
    for (var member : view.members()) {
      awaited.put(member, CompletableFuture.completedFuture(Optional.empty()));
    }
    awaited.put(view.self(), own.thenApply(Optional::of));
    var others = view.live().stream().filter(member -> !member.equals(view.self())).toList();
    for (var member : others) {
      awaited.put(
          member, scheduler.completeOnTimeout(new CompletableFuture<>(), Optional.empty(), limit));
    }
    long number = scheduler.random().nextLong();
    if (!others.isEmpty()) {
      open.put(number, awaited);
      messenger.send(subject + "-of", question.apply(number));
    }
    return CompletableFuture.allOf(awaited.values().toArray(CompletableFuture[]::new))
        .whenComplete((nothing, failure) -> open.remove(number))
        .thenApply(nothing -> collect(awaited));
  }

  private Answers<A> collect(Map<String, CompletableFuture<Optional<A>>> done) {
    var given = new ArrayList<A>();
    var silent = new ArrayList<String>();
    done.forEach(
        (member, answer) ->
            answer.getNow(Optional.empty()).ifPresentOrElse(given::add, () -> silent.add(member)));
    return new Answers<>(given, silent);
  }

  void answer(byte[] message) {
    messenger.send(subject, message);
  }

  private void answered(String member, byte[] message, Decoder<A> decoder) {
    try {
      var answer = decoder.read(ByteBuffer.wrap(message));
      var awaited = open.getOrDefault(answer.getKey(), Map.of()).get(member);
      if (awaited != null) {
        awaited.complete(Optional.of(answer.getValue()));
      }
    } catch (InvalidProtocolBufferException | BufferUnderflowException e) {
      LOG.warn("The answer of member {} about its {} is malformed", member, subject, e);
    }
  }

  @Override
  public void close() {
    listeners.forEach(MemberMessenger.Listening::close);
  }
}
