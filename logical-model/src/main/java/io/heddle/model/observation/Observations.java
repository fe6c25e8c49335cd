package io.heddle.model.observation;

import com.google.protobuf.Timestamp;
import io.heddle.v1.ConnectionReport;
import io.heddle.v1.ObservedConnection;
import io.heddle.v1.ObservedConnection.Verdict;
import io.heddle.v1.Sampling;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The sums of the samples that this member has received. They exist only in its memory. Any thread
 * may use this class.
 */
public final class Observations {
  private final InstantSource clock;
  private final Sums accepted;
  private final Sums refused;
  private final Sampling.Builder counters = Sampling.newBuilder();
  private final LongSupplier overRate;

  /**
   * @param overRate the number of packets that the meters of hosts kept from being sampled
   */
  public Observations(InstantSource clock, LongSupplier overRate) {
    this(clock, overRate, ObservationLimits.SUMS, ObservationLimits.SUMS_PER_SENDER);
  }

  Observations(InstantSource clock, LongSupplier overRate, int sums, int perSender) {
    this.clock = clock;
    this.overRate = overRate;
    this.accepted = new Sums(sums, perSender);
    this.refused = new Sums(sums, perSender);
  }

  /**
   * Adds a record.
   *
   * @param packets the number of packets that it stands for
   * @param names looks up the rows, now, because they may be deleted before the sum is read
   */
  public synchronized void add(SampledPacket sample, long packets, SampleNames names) {
    var sums = sample.mark().cause().verdict() == Verdict.ACCEPTED ? accepted : refused;
    var instant = clock.instant();
    var now =
        Timestamp.newBuilder()
            .setSeconds(instant.getEpochSecond())
            .setNanos(instant.getNano() / 1_000_000 * 1_000_000)
            .build();
    long revision = names.revision();
    var before = sums.get(sample);
    var named =
        before
            .filter(sum -> sum.revision() == revision)
            .map(Sums.Sum::connection)
            .orElseGet(() -> names.describe(sample));
    // The keys of a deleted port may belong to another one now.
    var same = before.map(Sums.Sum::connection).filter(old -> old.getId().equals(named.getId()));
    var sum =
        named.toBuilder()
            .setFirst(same.map(ObservedConnection::getFirst).orElse(now))
            .setLast(now)
            .setPackets(same.map(ObservedConnection::getPackets).orElse(0L) + packets);
    sums.put(sample, new Sums.Sum(sum.build(), revision));
    counters.setRecords(counters.getRecords() + 1);
  }

  /** Counts records that a host sent and that did not arrive. */
  public synchronized void lost(long records) {
    counters.setLost(counters.getLost() + records);
  }

  /** Counts a datagram that is malformed or not from a host. */
  public synchronized void refused() {
    counters.setRefused(counters.getRefused() + 1);
  }

  /** Returns this member's part of a report, for {@link ConnectionFilter#merge}. */
  public ConnectionReport read(ConnectionFilter filter) {
    var report = ConnectionReport.newBuilder();
    var copies = new ArrayList<ObservedConnection>();
    synchronized (this) {
      for (var sums : List.of(accepted, refused)) {
        sums.expire(clock.millis() - ObservationLimits.AGE.toMillis());
        copies.addAll(sums.all());
      }
      report.setSampling(counters.setEvicted(accepted.evicted() + refused.evicted()));
    }
    report.getSamplingBuilder().setOverRate(overRate.getAsLong());
    filter.select(copies, report);
    return report.build();
  }
}
