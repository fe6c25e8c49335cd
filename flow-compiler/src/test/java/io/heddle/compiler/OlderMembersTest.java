package io.heddle.compiler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Maps;
import io.heddle.feature.Features;
import io.heddle.model.LocalMessenger;
import io.heddle.model.MemoryStore;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.store.Edit;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.ChangePlan;
import io.heddle.v1.Chassis;
import io.heddle.v1.Division;
import io.heddle.v1.HostFlows;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Asks as a member of release 0.3.0 does. */
class OlderMembersTest {
  private static final long NUMBER = 77;
  private static final Division DIVISION =
      Division.newBuilder()
          .putShares("old", 100)
          .putShares("new", 100)
          .putAllGateways(Map.of("hv0", "new", "hv1", "new", "hv2", "old"))
          .build();

  private final VirtualTime time = new VirtualTime(1);
  private final MemoryStore store = new MemoryStore();
  private final LocalMessenger messenger = new LocalMessenger();
  private final CompileLoop compiler =
      new CompileLoop(
          store, Features.ALL, new Progress(), new Problems(), new Announcements(), time.process());
  private final OlderMembers answers =
      new OlderMembers(compiler, any -> Ownership.divided("new", 1, DIVISION), messenger.of("new"));

  OlderMembersTest() {
    for (int n = 0; n < 3; n++) {
      store.commit(Edit.observation(TestNetwork.chassis("hv" + n, n, "geneve"))).join();
    }
    store
        .commit(Edit.observation(TestNetwork.logicalSwitch("s"), TestNetwork.bind("p", "hv0", 1)))
        .join();
  }

  @AfterEach
  void close() {
    answers.close();
  }

  @Test
  void aForecastListsAllOwnChassis() throws Exception {
    var port = Edit.transaction(TestNetwork.port("p", "s", TestNetwork.address(1)));
    var hosts =
        Maps.uniqueIndex(
            ChangePlan.parseFrom(ask("forecast", port.toByteArray())).getHostsList(),
            HostFlows::getChassis);
    assertEquals(Set.of("hv0", "hv1"), hosts.keySet());
    assertTrue(hosts.get("hv0").getAdded() > 0);
    assertEquals(0, hosts.get("hv1").getAdded());
  }

  @Test
  void aRefusedOrMalformedTransactionGetsNoCounts() {
    var refused = Edit.transaction(TestNetwork.port("p", "absent", TestNetwork.address(1)));
    assertFalse(ask("forecast", refused.toByteArray()).hasRemaining());
    assertFalse(ask("forecast", new byte[] {-1}).hasRemaining());
  }

  @Test
  void hashesAreThoseOfTheOwnChassis() {
    var answer = ask("plan-hashes", new byte[0]);
    assertEquals(store.snapshot().revision(), answer.getLong());
    var hashes = new HashMap<UUID, Long>();
    while (answer.hasRemaining()) {
      hashes.put(new UUID(answer.getLong(), answer.getLong()), answer.getLong());
    }
    var expected = new HashMap<>(time.join(compiler.read(Network::hashes)).chassis());
    expected.keySet().removeAll(store.snapshot().index(Chassis.class, "name", "hv2"));
    assertEquals(2, hashes.size());
    assertEquals(expected, hashes);
  }

  private ByteBuffer ask(String subject, byte[] rest) {
    var old = messenger.of("old");
    var answered = new CompletableFuture<byte[]>();
    try (var unused = old.listen(subject, (member, message) -> answered.complete(message))) {
      var question = ByteBuffer.allocate(2 * Long.BYTES + rest.length);
      old.send(
          subject + "-of",
          question.putLong(NUMBER).putLong(store.snapshot().revision()).put(rest).array());
      var answer = ByteBuffer.wrap(time.join(answered));
      assertEquals(NUMBER, answer.getLong());
      return answer;
    }
  }
}
