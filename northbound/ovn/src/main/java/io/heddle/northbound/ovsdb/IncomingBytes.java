package io.heddle.northbound.ovsdb;

import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Map.Entry;
import java.util.Optional;

/**
 * Counts the bytes of incomplete requests of all clients. If they exceed the limit, the connection
 * that holds most of them is closed, so that a few clients cannot block all others.
 */
final class IncomingBytes {
  private final long maxBytes;
  private final Map<RequestDecoder, Integer> held = new HashMap<>();
  private long bytes;

  IncomingBytes(OvsdbLimits limits) {
    this.maxBytes = limits.incomingBytes();
  }

  /**
   * Records how many bytes a decoder holds now.
   *
   * @return the decoder whose connection must be closed to stay within the limit; it is no longer
   *     counted
   */
  synchronized Optional<RequestDecoder> hold(RequestDecoder decoder, int now) {
    var before = now == 0 ? held.remove(decoder) : held.put(decoder, now);
    bytes += now - (before == null ? 0 : before);
    if (bytes <= maxBytes) {
      return Optional.empty();
    }
    var largest = Collections.max(held.entrySet(), Entry.comparingByValue()).getKey();
    bytes -= held.remove(largest);
    return Optional.of(largest);
  }
}
