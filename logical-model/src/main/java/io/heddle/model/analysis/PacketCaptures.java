package io.heddle.model.analysis;

import io.heddle.model.counter.CounterReader;
import io.heddle.v1.CaptureEvent;
import io.heddle.v1.CaptureRequest;
import io.heddle.v1.Origin;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Captures real packets on the hosts of all members. */
public interface PacketCaptures {
  /**
   * Runs a capture.
   *
   * @param origin who asks, for the audit log
   * @param counters reads the switches of all members
   * @param client takes one event at a time; returns false for packets that it has no room for
   * @return completes after the result, and ends the capture if it is cancelled. Fails with an
   *     {@link IllegalArgumentException} if the request is invalid, and with an {@link
   *     IllegalStateException} if other captures are in the way
   */
  CompletableFuture<Void> run(
      CaptureRequest request,
      Origin origin,
      CounterReader counters,
      Predicate<CaptureEvent> client);

  /** Makes a capture of this member end with its result. */
  void stop(UUID capture);
}
