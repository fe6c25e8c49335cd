package io.heddle.compiler;

import io.heddle.model.cluster.MemberMessenger;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Sends one kind of question to the other members, and answers theirs. A question begins with a
 * random number, and so do its answers. An answer with nothing else reports a failure.
 */
final class MemberQuestions implements AutoCloseable {
  private record Open(
      Set<String> awaited, Predicate<byte[]> reader, CompletableFuture<Void> ended) {}

  private final String subject;
  private final MemberMessenger messenger;
  private final Scheduler scheduler;
  private final Function<byte[], CompletableFuture<byte[]>> responder;
  private final Map<Long, Open> open = new ConcurrentHashMap<>();
  private final MemberMessenger.Listening questions;
  private final MemberMessenger.Listening answers;

  MemberQuestions(
      String subject,
      MemberMessenger messenger,
      Scheduler scheduler,
      Function<byte[], CompletableFuture<byte[]>> responder) {
    this.subject = subject;
    this.messenger = messenger;
    this.scheduler = scheduler;
    this.responder = responder;
    this.questions = messenger.listen(subject + "-of", (member, message) -> asked(message));
    this.answers = messenger.listen(subject, this::answered);
  }

  /**
   * Completes when all these members have answered, the reader has enough, or the time is over.
   *
   * @param reader gets each answer, on any thread, and returns whether it needs no further ones
   */
  CompletableFuture<Void> ask(
      byte[] question, Set<String> members, Duration limit, Predicate<byte[]> reader) {
    if (members.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    long number = scheduler.random().nextLong();
    var waiting = new Open(ConcurrentHashMap.newKeySet(), reader, new CompletableFuture<>());
    waiting.awaited().addAll(members);
    open.put(number, waiting);
    messenger.send(subject + "-of", numbered(number, question));
    return scheduler
        .completeOnTimeout(waiting.ended(), null, limit)
        .whenComplete((nothing, failure) -> open.remove(number));
  }

  private void asked(byte[] message) {
    if (message.length >= Long.BYTES) {
      BackgroundTasks.whenComplete(
          responder.apply(content(message)),
          (answer, failure) ->
              messenger.send(
                  subject, numbered(number(message), failure == null ? answer : new byte[0])));
    }
  }

  private void answered(String member, byte[] message) {
    var waiting = message.length < Long.BYTES ? null : open.get(number(message));
    if (waiting != null) {
      boolean enough = message.length > Long.BYTES && waiting.reader().test(content(message));
      waiting.awaited().remove(member);
      if (enough || waiting.awaited().isEmpty()) {
        waiting.ended().complete(null);
      }
    }
  }

  private static byte[] numbered(long number, byte[] content) {
    return ByteBuffer.allocate(Long.BYTES + content.length).putLong(number).put(content).array();
  }

  private static long number(byte[] message) {
    return ByteBuffer.wrap(message).getLong();
  }

  private static byte[] content(byte[] message) {
    return Arrays.copyOfRange(message, Long.BYTES, message.length);
  }

  @Override
  public void close() {
    questions.close();
    answers.close();
  }
}
