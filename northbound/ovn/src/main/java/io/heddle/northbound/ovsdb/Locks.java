package io.heddle.northbound.ovsdb;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Locks by name (RFC 7047, section 4.1.8), in memory: they end with the connection that has them.
 *
 * @param <C> clients
 */
final class Locks<C> {
  /** Clients by lock name: the owner first, then the clients that wait. */
  private final Map<String, Deque<C>> queues = new HashMap<>();

  /** Returns true if the client owns the lock now, false if it has to wait. */
  synchronized boolean lock(C client, String name) {
    var queue = queues.computeIfAbsent(name, n -> new ArrayDeque<>());
    queue.addLast(client);
    return queue.peekFirst() == client;
  }

  /** Makes the client the owner. Returns the previous owner, which is next in the queue. */
  synchronized Optional<C> steal(C client, String name) {
    var queue = queues.computeIfAbsent(name, n -> new ArrayDeque<>());
    var victim = Optional.ofNullable(queue.peekFirst());
    queue.addFirst(client);
    return victim;
  }

  /**
   * Removes the client from the lock's queue. Returns the new owner if the client was the owner.
   */
  synchronized Optional<C> unlock(C client, String name) {
    var queue = queues.get(name);
    boolean owned = queue.peekFirst() == client;
    queue.remove(client);
    if (queue.isEmpty()) {
      queues.remove(name);
    }
    return owned ? Optional.ofNullable(queue.peekFirst()) : Optional.empty();
  }

  synchronized boolean owns(C client, String name) {
    return queues.containsKey(name) && queues.get(name).peekFirst() == client;
  }
}
