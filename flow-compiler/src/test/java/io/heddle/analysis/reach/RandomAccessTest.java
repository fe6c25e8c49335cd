package io.heddle.analysis.reach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.HashMultiset;
import io.heddle.analysis.reach.network.AccessModel.Purpose;
import io.heddle.model.Depth;
import io.heddle.model.Seeds;
import io.heddle.model.Thorough;
import io.heddle.v1.ExamplePacket;
import io.heddle.v1.GuardResult.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the analysis with the tracer, which runs the compiled flows, on random networks. All
 * packets of a small range are traced: from each port, between all addresses of the network, for
 * three services and to each MAC address that can get them.
 */
class RandomAccessTest {
  @ParameterizedTest
  @Seeds(2)
  void theAnalysisAgreesWithTheTracer(long seed) {
    var trial = new AccessTrial(seed);
    var guards = trial.guards();
    var all = Tried.all(trial.plan, trial.scene, /* forged= */ !Depth.isQuick());
    trial.checkBounds(all);
    trial.checkGuards(guards, all);
    for (int i = 0; i < Depth.choose(1, 2); i++) {
      trial.checkChange();
    }
    var fresh = UntimedAnalysis.model();
    for (var guard : guards) {
      var query = new Judgement.Of(guard);
      assertEquals(
          fresh.answer(Purpose.GUARDS, now -> now.ask(trial.scene.snapshot(), query)).result(),
          trial.read(network -> network.ask(query)).result(),
          trial.about("a model that has followed the changes differs from a new one"));
    }
  }

  /** The first has two floating IPs with one address, the second a back end in its own switch. */
  @ParameterizedTest
  @Thorough
  @ValueSource(longs = {662_827_951, 662_828_063})
  void examplesOfRareNetworksNameTheirReceivers(long seed) {
    var trial = new AccessTrial(seed);
    trial.checkGuards(trial.guards(), List.of());
    trial.checkChange();
  }

  /** The second change adds a service with two back ends. The first has the longer path. */
  @Test
  @Thorough
  void anExampleOfAServiceNamesTheBackEndThatATraceReaches() {
    var trial = new AccessTrial(64_488_038);
    trial.guards();
    trial.checkChange();
    trial.checkChange();
  }

  @Test
  @Thorough
  void aClientReachesTheVipOfItsRouterFromTheSamePort() {
    var trial = new AccessTrial(787_681_422);
    var example =
        ExamplePacket.newBuilder()
            .setPort("v23")
            .setReceiver("v12")
            .setPacket("eth 0a:23 > 0e:12 ip6 fd00:2::3 > fd00:9::10 tcp 80 > 80")
            .build();

    assertTrue(new TracedAccess(trial.scene).delivers(example));
  }

  /** Otherwise an analysis that decides nothing would pass. */
  @Test
  @Thorough
  void mostGuardsAreDecided() {
    var verdicts = HashMultiset.<Verdict>create();
    for (long seed = 101; seed <= 104; seed++) {
      var trial = new AccessTrial(seed);
      trial.checkGuards(trial.guards(), List.of());
      verdicts.addAll(trial.verdicts);
    }
    assertTrue(verdicts.count(Verdict.NOT_DECIDED) < verdicts.size() / 5, verdicts::toString);
    assertTrue(verdicts.count(Verdict.HOLDS) > verdicts.size() / 8, verdicts::toString);
  }
}
