package io.heddle.analysis.capture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.analysis.capture.Journeys.Journey;
import io.heddle.analysis.capture.Point.Kind;
import io.heddle.model.net.Address;
import io.heddle.v1.CapturePoint;
import io.heddle.v1.CaptureRequest;
import io.heddle.v1.CaptureResult;
import io.heddle.v1.CaptureResult.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class VerdictTest {
  private static final List<Point> WAY =
      List.of(
          new Point("hv1", Kind.FROM_VM, "vm1", "from vm1"),
          new Point("hv1", Kind.TO_TUNNEL, "hv2", "into the tunnel to hv2"),
          new Point("hv2", Kind.FROM_TUNNEL, "hv1", "out of the tunnel from hv1"),
          new Point("hv2", Kind.TO_VM, "vm2", "to vm2"));

  private static final Prediction REFUSED =
      new Prediction(WAY.subList(0, 3), Optional.of("by ACL x"), Optional.of(new UUID(1, 1)));

  private final List<Journey> journeys = new ArrayList<>();

  private Optional<String> doubt = Optional.empty();

  private void send(int packets, int points) {
    var sent = new Journeys.Sent(false, Optional.empty(), Address.ipv4(1), 0, 84, true, false);
    journeys.addAll(
        Collections.nCopies(
            packets, new Journey(sent, WAY.subList(0, points), points == WAY.size())));
  }

  private CaptureResult result(Prediction prediction, long refused, String... incomplete) {
    var request = CaptureRequest.newBuilder().setFrom("vm1").setTo("vm2").build();
    return new Verdict(request, journeys, doubt)
        .result(new Verdict.Evidence(List.of(incomplete), 0, prediction, refused));
  }

  @Test
  void aLossNeedsAllCopies() {
    send(31, 4);
    send(9, 2);
    assertEquals(
        "40 packets left vm1, and 31 reached hv2: they are lost in the tunnel from hv1",
        result(Prediction.NONE, 0).getVerdict());
    assertEquals(Outcome.UNKNOWN, result(Prediction.NONE, 0, "hv2").getOutcome());
  }

  @Test
  void aServerIsBlamedForMissingAnswersUnlessTheyMayHaveTakenAnotherWay() {
    send(10, 4);
    var answer = new Journeys.Sent(true, Optional.empty(), Address.ipv4(1), 0, 84, false, true);
    journeys.add(new Journey(answer, WAY.reversed(), true));
    assertEquals(Outcome.UNANSWERED, result(Prediction.NONE, 0).getOutcome());
    doubt = Optional.of("another gateway");
    assertEquals(Outcome.UNKNOWN, result(Prediction.NONE, 0).getOutcome());
    journeys.addAll(Collections.nCopies(9, journeys.getLast()));
    assertEquals(Outcome.COMPLETE, result(Prediction.NONE, 0).getOutcome());
  }

  @Test
  void repliesFromAPhysicalNetworkDoNotShowThatPacketsShouldReturnFromIt() {
    var exit = new Point("hv1", Kind.TO_NETWORK, "wire", "into the physical network");
    var entrance = new Point("gw1", Kind.FROM_NETWORK, "wire", "from the physical network");
    send(1, 1);
    var sent = journeys.removeFirst().sent();
    journeys.add(new Journey(sent, List.of(WAY.getFirst(), exit), false));
    var answer = new Journeys.Sent(true, Optional.empty(), Address.ipv4(1), 0, 84, false, true);
    journeys.add(new Journey(answer, List.of(entrance), true));
    assertEquals(Outcome.UNKNOWN, result(Prediction.NONE, 0).getOutcome());
  }

  @Test
  void aTunnelIsBlamedOnlyIfItsOtherEndIsWatched() {
    send(5, 2);
    assertEquals(Outcome.UNKNOWN, result(Prediction.NONE, 0).getOutcome());
    var result = result(REFUSED, 0);
    assertEquals(
        "5 packets left vm1, and 0 reached hv2: they are lost in the tunnel from hv1",
        result.getVerdict());
    assertEquals(
        List.of(5L, 5L, 0L),
        result.getPointsList().stream().map(CapturePoint::getPackets).toList());
  }

  @Test
  void anAclIsBlamedOnlyIfItHasRefusedPacketsWhereTheyEnd() {
    send(5, 3);
    assertEquals(Outcome.LOST, result(REFUSED, 5).getOutcome());
    assertEquals(Outcome.UNKNOWN, result(REFUSED, 0).getOutcome());
    send(6, 1);
    assertEquals(Outcome.UNKNOWN, result(REFUSED, 5).getOutcome());
  }
}
