package io.heddle.openflow.wire;

import io.heddle.runtime.Scheduler;
import io.heddle.tls.TlsPeer;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.slf4j.LoggerFactory;

/**
 * One connection with a switch. Its tasks run on its {@link #executor}, one at a time, and must not
 * block.
 */
public interface OpenflowChannel {
  InetSocketAddress remote();

  /** Since when the switch could have greeted, as {@link Scheduler#nanos}. */
  long greetedAt();

  /**
   * Identity in the switch's certificate; empty without TLS. Known once the first message has
   * arrived.
   */
  Optional<TlsPeer> peer();

  /** Runs tasks and the receiver's calls in order, one at a time. */
  Executor executor();

  /**
   * Sends whole messages.
   *
   * @param written runs on the executor once the kernel has taken the messages; never if the line
   *     ends
   */
  void send(List<ByteSlice> messages, Runnable written);

  /**
   * Sends a message from any thread, without help from the executor, where bulk work may wait.
   *
   * @param written runs on the network thread once the kernel has taken the message
   */
  void sendNow(byte[] message, Runnable written);

  default void sendNow(byte[] message) {
    sendNow(message, () -> {});
  }

  /** Runs a task on the executor after a delay, behind the messages that have arrived by then. */
  void later(Duration delay, Runnable task);

  /**
   * Offers each message to the predicate first; those that it takes do not reach the receiver.
   *
   * @param taken runs on the network thread, in the order in which messages arrive; an exception
   *     ends the line, as in the receiver
   */
  void divert(Predicate<OpenflowMessage> taken);

  /** Whether messages of the switch wait for the executor. */
  boolean hasUnread();

  /** Closes the line at once. The receiver gets the first reason given. */
  void close(ChannelEnd how);

  /** Closes the line without a fault of the switch. */
  default void close(String reason) {
    close(new ChannelEnd(reason, false));
  }

  /** Closes the line because the switch misbehaved. */
  default void fail(String reason) {
    close(new ChannelEnd(reason, true));
  }

  /** Closes the line because the switch was too slow, or its handshake broke off. */
  default void failForNow(String reason) {
    close(new ChannelEnd(reason, true, true));
  }

  /** Wraps a task so that an exception ends only this line. */
  default Runnable guarded(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException fault) {
        LoggerFactory.getLogger(OpenflowChannel.class)
            .error("an internal error ends the connection with {}", remote(), fault);
        close("an internal error of the controller: " + fault);
      }
    };
  }
}
