package io.heddle.client;

import io.grpc.ManagedChannel;
import io.heddle.runtime.Timings;
import io.heddle.v1.CaptureEvent;
import io.heddle.v1.CaptureRequest;
import io.heddle.v1.CaptureStart;
import io.heddle.v1.StopCaptureRequest;
import io.heddle.v1.api.NorthboundGrpc;
import java.util.Iterator;

/** A capture that has started. It ends without a result when its client is closed. */
public final class RunningCapture {
  private final NorthboundGrpc.NorthboundBlockingStub member;
  private final Iterator<CaptureEvent> events;
  private final CaptureStart start;

  RunningCapture(ManagedChannel channel, CaptureRequest request) {
    this.member = NorthboundGrpc.newBlockingStub(channel);
    this.events = member.capture(request);
    this.start = events.next().getStart();
  }

  public CaptureStart start() {
    return start;
  }

  /** Waits for the next packets, or for the result, which is the last event. */
  public CaptureEvent next() {
    return events.next();
  }

  /** Asks for the result. Any thread may call this. */
  public void stop() {
    var request = StopCaptureRequest.newBuilder().setUuid(start.getUuid()).build();
    var unused = member.withDeadlineAfter(Timings.CALL).stopCapture(request);
  }
}
