package io.heddle.openflow;

import io.heddle.openflow.wire.ByteSlice;
import io.heddle.openflow.wire.OpenflowChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;

/**
 * Limits unwritten data to a window of chunks, so that the controller sends no faster than the
 * switch reads. The library itself would queue any amount.
 */
final class Outbox {
  private static final int CHUNK = 64 * 1024;
  private static final int WINDOW = 4;

  private final OpenflowChannel channel;
  private final Queue<Iterator<ByteSlice>> waiting = new ArrayDeque<>();
  private int outstanding;
  private boolean progressed;

  Outbox(OpenflowChannel channel) {
    this.channel = channel;
  }

  /** Queues whole messages. The iterator is read only when it is their turn. */
  void send(Iterator<ByteSlice> messages) {
    waiting.add(messages);
    pump();
  }

  void send(byte[] message) {
    send(List.of(ByteSlice.of(message)).iterator());
  }

  /** Whether anything was written since the last call. */
  boolean progressed() {
    boolean was = progressed;
    progressed = false;
    return was;
  }

  private void pump() {
    while (outstanding < WINDOW && !waiting.isEmpty()) {
      outstanding++;
      channel.send(chunk(), this::written);
    }
  }

  private List<ByteSlice> chunk() {
    var chunk = new ArrayList<ByteSlice>();
    for (int size = 0; size < CHUNK && !waiting.isEmpty(); ) {
      if (waiting.element().hasNext()) {
        var slice = waiting.element().next();
        chunk.add(slice);
        size += slice.length();
      } else {
        waiting.remove();
      }
    }
    return chunk;
  }

  private void written() {
    outstanding--;
    progressed = true;
    pump();
  }
}
