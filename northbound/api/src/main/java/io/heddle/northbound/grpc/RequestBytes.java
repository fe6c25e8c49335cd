package io.heddle.northbound.grpc;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the bytes of all requests that are being received or answered. If they exceed the limit,
 * calls that have sent more than their share are ended, so that small requests are always answered.
 */
final class RequestBytes extends ServerStreamTracer.Factory {
  /**
   * Approximate heap bytes of a message piece besides its data. A frame may contain a single byte.
   */
  static final int PIECE_BYTES = 128;

  private static final Context.Key<Arrival> CURRENT = Context.key("arrival");

  private final long limit;
  private final long share;
  private final AtomicLong all = new AtomicLong();

  RequestBytes(ApiLimits limits) {
    this.limit = limits.incomingBytes();
    this.share = limit / limits.calls();
  }

  /** The counter of the call that is starting. */
  static Arrival current() {
    return CURRENT.get();
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return new Arrival();
  }

  /** Counts the bytes of one call. */
  final class Arrival extends ServerStreamTracer {
    private final AtomicLong held = new AtomicLong();
    private volatile Runnable end = () -> {};
    private volatile boolean compressed;

    /**
     * @param ending ends the call; runs for each piece that exceeds the limit
     */
    void boundBy(Runnable ending) {
      end = ending;
    }

    /** Called when one message of a stream has been processed and is no longer in memory. */
    void taken() {
      all.addAndGet(-held.getAndSet(0));
    }

    @Override
    public Context filterContext(Context context) {
      return context.withValue(CURRENT, this);
    }

    @Override
    public void inboundWireSize(long bytes) {
      count(bytes + PIECE_BYTES);
    }

    @Override
    public void inboundMessageRead(int number, long wireSize, long uncompressedSize) {
      compressed = uncompressedSize < 0;
    }

    /** Compressed messages count with their uncompressed size too, which may be far larger. */
    @Override
    public void inboundUncompressedSize(long bytes) {
      if (compressed) {
        count(bytes);
      }
    }

    private void count(long more) {
      long own = held.addAndGet(more);
      if (all.addAndGet(more) > limit && own > share) {
        end.run();
      }
    }

    @Override
    public void streamClosed(Status status) {
      taken();
    }
  }
}
