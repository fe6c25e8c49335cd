package io.heddle.analysis.capture;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Timestamp;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.punt.CopiedPacket;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.runtime.Loop;
import io.heddle.v1.CapturedPacket;
import io.heddle.v1.HostCopies;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings copies from the owner of their host to the member of their capture, in batches. It removes
 * payloads first, unless the capture wants them.
 */
final class CopyRelay implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CopyRelay.class);
  private static final String SUBJECT = "copies";
  private static final Duration BATCH_TIME = Duration.ofMillis(20);

  /** Bytes after which a message ends. It shares its connection with the Raft log. */
  private static final int MESSAGE = 128 << 10;

  /** Bytes of copies that wait for the loop. Further ones are dropped, and missed in the end. */
  private static final int MOST_WAITING = 8 << 20;

  private final MemberMessenger messenger;
  private final Loop loop;
  private final InstantSource clock;
  private final BiPredicate<String, List<HostCopies.Copy>> sessions;
  private final MemberMessenger.Listening listening;
  private final AtomicLong waitingBytes = new AtomicLong();

  /** Guarded by this. */
  private List<HostCopies.Copy> waiting = new ArrayList<>();

  /**
   * @param sessions takes the copies for a capture, on the loop; false if it is another member's
   */
  CopyRelay(
      MemberMessenger messenger,
      Loop loop,
      InstantSource clock,
      BiPredicate<String, List<HostCopies.Copy>> sessions) {
    this.messenger = messenger;
    this.loop = loop;
    this.clock = clock;
    this.sessions = sessions;
    this.listening = messenger.listen(SUBJECT, this::received);
  }

  void add(UUID chassis, CopiedPacket copied) {
    var frame = new Frame(copied.frame().toByteArray());
    var now = clock.instant();
    var kept =
        copied.why().payload()
            ? copied.frame()
            : ByteString.copyFrom(copied.frame().substring(0, frame.headers()).toByteArray());
    ToIntFunction<Field> register =
        field -> (int) copied.registers().getOrDefault(field, Bits.ZERO).low();
    var copy =
        HostCopies.Copy.newBuilder()
            .setCapture(copied.why().capture().toString())
            .setChassis(chassis.toString())
            .setDatapath(register.applyAsInt(Field.DATAPATH))
            .setInport(register.applyAsInt(Field.INPORT))
            .setOutport(register.applyAsInt(Field.OUTPORT))
            .setKey(frame.key())
            .setPacket(
                CapturedPacket.newBuilder()
                    .setTime(
                        Timestamp.newBuilder()
                            .setSeconds(now.getEpochSecond())
                            .setNanos(now.getNano()))
                    .setLength(copied.frame().size())
                    .setFrame(kept))
            .build();
    if (admits(copy.getSerializedSize())) {
      enqueue(copy);
    }
  }

  private boolean admits(int bytes) {
    return waitingBytes.getAndUpdate(now -> now < MOST_WAITING ? now + bytes : now) < MOST_WAITING;
  }

  private synchronized void enqueue(HostCopies.Copy copy) {
    if (waiting.isEmpty()) {
      loop.after(BATCH_TIME, this::flush);
    }
    waiting.add(copy);
  }

  private synchronized List<HostCopies.Copy> take() {
    var taken = waiting;
    waiting = new ArrayList<>();
    return taken;
  }

  private void flush() {
    var batch = new ArrayList<HostCopies.Copy>();
    int bytes = 0;
    for (var copies = take().iterator(); copies.hasNext(); ) {
      batch.add(copies.next());
      bytes += batch.getLast().getSerializedSize();
      if (bytes >= MESSAGE || !copies.hasNext()) {
        waitingBytes.addAndGet(-bytes);
        var foreign = deliver(batch);
        if (!foreign.isEmpty()) {
          messenger.send(
              SUBJECT, HostCopies.newBuilder().addAllCopies(foreign).build().toByteArray());
        }
        batch.clear();
        bytes = 0;
      }
    }
  }

  /** Returns the copies for other members. */
  private List<HostCopies.Copy> deliver(List<HostCopies.Copy> copies) {
    var foreign = new ArrayList<HostCopies.Copy>();
    copies.stream()
        .collect(Collectors.groupingBy(HostCopies.Copy::getCapture))
        .forEach(
            (capture, own) -> {
              if (!sessions.test(capture, own)) {
                foreign.addAll(own);
              }
            });
    return foreign;
  }

  private void received(String member, byte[] message) {
    if (admits(message.length)) {
      loop.execute(
          () -> {
            waitingBytes.addAndGet(-message.length);
            try {
              deliver(HostCopies.parseFrom(message).getCopiesList());
            } catch (InvalidProtocolBufferException e) {
              LOG.warn("The captured packets of member {} are malformed", member, e);
            }
          });
    }
  }

  @Override
  public void close() {
    listening.close();
  }
}
