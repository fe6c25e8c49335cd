package io.heddle.model.cluster;

import io.heddle.model.store.Store;
import java.util.function.BiConsumer;

/**
 * Messenger between the members of a cluster. Each short message is delivered at most once, and is
 * lost if the member is unreachable. Information that must not get lost belongs in the {@link
 * Store}.
 */
public interface MemberMessenger {
  /** Messenger of a cluster with a single member. */
  MemberMessenger NONE =
      new MemberMessenger() {
        @Override
        public void send(String subject, byte[] message) {}

        @Override
        public Listening listen(String subject, BiConsumer<String, byte[]> listener) {
          return () -> {};
        }
      };

  /** Sends a message to all other members without blocking. */
  void send(String subject, byte[] message);

  /**
   * Calls the listener with the name of the sending member and the message. The listener must
   * return quickly. A subject has one listener.
   */
  Listening listen(String subject, BiConsumer<String, byte[]> listener);

  /** Ends the listener's calls when closed. */
  interface Listening extends AutoCloseable {
    @Override
    void close();
  }
}
