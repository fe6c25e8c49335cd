package io.heddle.northbound.raft.cluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.atomix.cluster.messaging.MessagingService;
import io.atomix.utils.net.Address;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.northbound.raft.message.MemberMessage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends messages to the live members over the transport that Raft uses too. */
final class MemberMessages implements MemberMessenger {
  private static final Logger LOG = LoggerFactory.getLogger(MemberMessages.class);
  private static final String PREFIX = "heddle-word-";

  private final String self;
  private final MessagingService messaging;
  private final FailureDetector failureDetector;
  private final Executor delivering;

  MemberMessages(
      String self,
      MessagingService messaging,
      FailureDetector failureDetector,
      Executor delivering) {
    this.self = self;
    this.messaging = messaging;
    this.failureDetector = failureDetector;
    this.delivering = delivering;
  }

  @Override
  public void send(String subject, byte[] content) {
    if (failureDetector.isClosed()) {
      return;
    }
    var bytes =
        MemberMessage.newBuilder()
            .setMember(self)
            .setContent(ByteString.copyFrom(content))
            .build()
            .toByteArray();
    failureDetector
        .reachable()
        .forEach(
            (member, address) ->
                messaging
                    .sendAsync(address, PREFIX + subject, bytes)
                    .exceptionally(
                        failure -> {
                          LOG.debug("{} did not get a message about {}", member, subject, failure);
                          return null;
                        }));
  }

  @Override
  public Listening listen(String subject, BiConsumer<String, byte[]> listener) {
    BiConsumer<Address, byte[]> handler = (from, bytes) -> deliver(bytes, listener);
    messaging.registerHandler(PREFIX + subject, handler, delivering);
    return () -> messaging.unregisterHandler(PREFIX + subject);
  }

  private static void deliver(byte[] bytes, BiConsumer<String, byte[]> listener) {
    try {
      var message = MemberMessage.parseFrom(bytes);
      listener.accept(message.getMember(), message.getContent().toByteArray());
    } catch (InvalidProtocolBufferException | RuntimeException e) {
      LOG.warn("A message from another member cannot be handled", e);
    }
  }
}
