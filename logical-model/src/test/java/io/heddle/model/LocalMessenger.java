package io.heddle.model;

import io.heddle.model.cluster.MemberMessenger;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;

/** Members that receive each other's messages at once. */
public final class LocalMessenger {
  private record Ear(String member, String subject, BiConsumer<String, byte[]> listener) {}

  private final List<Ear> ears = new CopyOnWriteArrayList<>();

  /** The messenger of a member. */
  public MemberMessenger of(String member) {
    return new MemberMessenger() {
      @Override
      public void send(String subject, byte[] word) {
        ears.stream()
            .filter(ear -> !ear.member().equals(member) && ear.subject().equals(subject))
            .forEach(ear -> ear.listener().accept(member, word));
      }

      @Override
      public Listening listen(String subject, BiConsumer<String, byte[]> listener) {
        var ear = new Ear(member, subject, listener);
        ears.add(ear);
        return () -> ears.remove(ear);
      }
    };
  }
}
