package io.heddle.analysis.capture;

import com.google.common.collect.Comparators;
import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import io.heddle.v1.CaptureEvent;
import io.heddle.v1.CaptureResult;
import io.heddle.v1.CapturedPacket;
import io.heddle.v1.CapturedPackets;
import io.heddle.v1.HostCopies;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/** Takes the copies of one capture, passes them to its client, and counts them. */
final class Collected {
  private final Subject subject;
  private final Points points;
  private final Completeness completeness;
  private final Predicate<CaptureEvent> client;
  private final Journeys journeys;
  private final Multiset<Point> counts = LinkedHashMultiset.create();

  /** The stages of a capture, in their order. */
  enum Stage {
    /** Hosts get the flows, one after the other. */
    STARTING,
    RUNNING,
    /** No further packet is followed, but its reply is. */
    REPLYING,
    /** The last packets are on their way. */
    ARRIVING,
    /** Copies only count for their completeness. */
    ENDED
  }

  private Stage stage = Stage.STARTING;
  private long unsent;

  Collected(
      Subject subject, Points points, Completeness completeness, Predicate<CaptureEvent> client) {
    this.subject = subject;
    this.points = points;
    this.completeness = completeness;
    this.client = client;
    this.journeys = new Journeys(points);
  }

  /** Stages never go back. */
  void enter(Stage next) {
    stage = Comparators.max(stage, next);
  }

  Stage stage() {
    return stage;
  }

  boolean isFull() {
    return journeys.isFull();
  }

  void add(List<HostCopies.Copy> copies) {
    var packets = CapturedPackets.newBuilder();
    for (var copy : copies) {
      var chassis = UUID.fromString(copy.getChassis());
      var frame = Frame.of(copy.getPacket());
      var point = points.of(chassis, copy.getDatapath(), copy.getInport(), copy.getOutport());
      if (point.isPresent()) {
        completeness.add(chassis, frame, copy.getPacket().getLength());
        take(copy, point.get(), frame).ifPresent(packets::addPackets);
      }
    }
    if (packets.getPacketsCount() > 0
        && !client.test(CaptureEvent.newBuilder().setPackets(packets).build())) {
      unsent += packets.getPacketsCount();
    }
  }

  private Optional<CapturedPacket> take(HostCopies.Copy copy, Point point, Frame frame) {
    if (subject.way().isPresent()) {
      journeys.add(
          copy.getKey(),
          point,
          frame,
          reply -> stage == Stage.RUNNING || (reply && stage == Stage.REPLYING));
    }
    if (stage == Stage.STARTING || (stage == Stage.ENDED && subject.way().isPresent())) {
      return Optional.empty();
    }
    counts.add(point);
    return subject.request().getOnlyResult()
        ? Optional.empty()
        : Optional.of(
            copy.getPacket().toBuilder()
                .setHost(point.host())
                .setPoint(point.label())
                .setText(frame.text())
                .build());
  }

  Verdict verdict() {
    return new Verdict(subject.request(), journeys.all(), journeys.doubt());
  }

  /** The result of a capture at one port. */
  CaptureResult counted(List<String> incomplete) {
    var result = CaptureResult.newBuilder();
    counts.forEachEntry(
        (point, packets) ->
            result
                .addPointsBuilder()
                .setHost(point.host())
                .setPoint(point.label())
                .setPackets(packets)
                .setLeaves(point.kind().leavesHost())
                .setIncomplete(incomplete.contains(point.host())));
    var captured = Verdict.count(counts.size(), "packet", "packets") + " captured";
    return incomplete.isEmpty()
        ? result.setOutcome(CaptureResult.Outcome.COMPLETE).setVerdict(captured).build()
        : result
            .setVerdict(captured + "; unknown how many more: " + Verdict.missing(incomplete))
            .build();
  }

  /** Adds to a result what the client has missed. */
  CaptureResult withUnsent(CaptureResult result) {
    var remark = "; %d copies were not sent, because the client was too slow".formatted(unsent);
    return unsent == 0
        ? result
        : result.toBuilder().setVerdict(result.getVerdict() + remark).build();
  }
}
