package io.heddle.it.simulation;

import io.heddle.model.cluster.MemberMessenger;
import io.heddle.northbound.ovsdb.database.Database.Listening;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The messages from one life of a member to the other members. */
final class SimulatedMessenger implements MemberMessenger {
  private record Link(SimulatedMember member, Executor way) {}

  private final SimulatedMember self;
  private final List<SimulatedMember> all;
  private final Wires wires;
  private final Loop inbox;
  private final Map<String, Link> links = new TreeMap<>();
  private final Map<String, BiConsumer<String, byte[]>> listeners = new HashMap<>();
  private long messages;
  private long bytes;

  SimulatedMessenger(
      SimulatedMember self, List<SimulatedMember> all, Wires wires, Scheduler scheduler) {
    this.self = self;
    this.all = all;
    this.wires = wires;
    this.inbox = scheduler.loop("messages");
  }

  private Map<String, Link> links() {
    if (links.size() < all.size() - 1) {
      all.stream()
          .filter(other -> other != self)
          .forEach(
              other ->
                  links.computeIfAbsent(
                      other.name(),
                      name -> new Link(other, wires.datagrams(self.address(), other.address()))));
    }
    return links;
  }

  /** The number of messages to all others, apart from those of the log. */
  long messages() {
    return messages;
  }

  /** Their size. */
  long bytes() {
    return bytes;
  }

  Set<String> others() {
    return links().keySet();
  }

  /**
   * The message gets the replica that runs at the member when it arrives, and must only queue work.
   */
  void send(String member, Consumer<SimulatedReplica> message) {
    var link = links().get(member);
    link.way().execute(() -> link.member().replica().ifPresent(message));
  }

  @Override
  public void send(String subject, byte[] message) {
    messages++;
    bytes += message.length;
    others()
        .forEach(
            member -> send(member, other -> other.links().arrived(self.name(), subject, message)));
  }

  @Override
  public Listening listen(String subject, BiConsumer<String, byte[]> listener) {
    listeners.put(subject, listener);
    return () -> listeners.remove(subject);
  }

  private void arrived(String from, String subject, byte[] message) {
    inbox.execute(
        () ->
            Optional.ofNullable(listeners.get(subject))
                .ifPresent(listener -> listener.accept(from, message)));
  }
}
