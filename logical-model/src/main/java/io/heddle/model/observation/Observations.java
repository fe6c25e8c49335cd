package io.heddle.model.observation;

import com.google.protobuf.Timestamp;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.ConnectionReport;
import io.heddle.v1.MemberTraffic;
import io.heddle.v1.ObservedConnection;
import io.heddle.v1.ObservedConnection.Verdict;
import io.heddle.v1.Sampling;
import java.time.Instant;
import java.time.InstantSource;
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
  private final ObservedTime time = new ObservedTime();

  /**
   * Accepted sums that were evicted, with pauses of less than the age of sums; and the last time.
   */
  private long evicted;

  private Instant lastEviction = Instant.EPOCH;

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
    boolean passed = sample.mark().cause().verdict() == Verdict.ACCEPTED;
    var sums = passed ? accepted : refused;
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
    var same = before.map(Sums.Sum::connection).filter(old -> rows(old).equals(rows(named)));
    var sum =
        named.toBuilder()
            .setFirst(same.map(ObservedConnection::getFirst).orElse(now))
            .setLast(now)
            .setUntracked(named.getProtocol().equals("udp") && names.isUntracked(packets))
            .setPackets(same.map(ObservedConnection::getPackets).orElse(0L) + packets);
    if (sums.put(sample, new Sums.Sum(sum.build(), revision)) && passed) {
      evicted = recentlyEvicted() + 1;
      lastEviction = instant;
    }
    counters.setRecords(counters.getRecords() + 1);
  }

  /** The identity of a sum apart from its key. It has no names, so a rename keeps the count. */
  private static List<String> rows(ObservedConnection sum) {
    return List.of(
        sum.getSource().getRow().getUuid(),
        sum.getDestination().getRow().getUuid(),
        sum.getDestination().getTranslatedAddress(),
        sum.getRow().getUuid(),
        sum.getNetwork().getUuid(),
        sum.getCause());
  }

  private long recentlyEvicted() {
    return lastEviction.plus(ObservationLimits.AGE).isAfter(clock.instant()) ? evicted : 0;
  }

  /** Notes that this member receives the samples of all that the snapshot observes. */
  public synchronized void receiving(Snapshot snapshot) {
    time.follow(snapshot, clock.instant());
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
    var all = traffic();
    var report = ConnectionReport.newBuilder().setSampling(all.getSampling());
    filter.select(all.getSumsList(), report);
    return report.build();
  }

  /** Returns this member's part of the {@link Traffic}, without the member's name. */
  public MemberTraffic traffic() {
    var report = MemberTraffic.newBuilder();
    synchronized (this) {
      for (var sums : List.of(accepted, refused)) {
        sums.expire(clock.millis() - ObservationLimits.AGE.toMillis());
        report.addAllSums(sums.all());
      }
      report.setSampling(counters.setEvicted(accepted.evicted() + refused.evicted()));
      report.setSeconds(time.seconds(clock.instant())).setEvicted(recentlyEvicted());
    }
    report.getSamplingBuilder().setOverRate(overRate.getAsLong());
    return report.build();
  }
}
