package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.pod;
import static io.heddle.kubernetes.Manifests.policy;
import static io.heddle.kubernetes.Manifests.twoNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.model.MemoryStore;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A follower translates all objects, and knows whether it may take over. */
class FollowerTest {
  private final MemoryStore store = new MemoryStore();
  private final Reconciler follower =
      new Reconciler(store, TestCluster.SETTINGS, TestCluster.AUTHOR, 100, () -> {});
  private final TestCluster leader = new TestCluster(store);

  private static Map<ObjectId, Optional<ClusterObject>> objects(String yaml) {
    return TestCluster.read(Manifests.parse(yaml));
  }

  private static Map<ObjectId, Optional<ClusterObject>> deleted(String yaml) {
    var objects = objects(yaml);
    objects.replaceAll((id, object) -> Optional.empty());
    return objects;
  }

  private void applyToBoth(String yaml) {
    follower.follow(objects(yaml));
    leader.apply(yaml);
    assertEquals(Set.of(), follower.follow(Map.of()));
  }

  @Test
  void addressesFollowTheStoreWhateverTheOrderOfEvents() {
    applyToBoth(twoNodes());
    var a = pod("shop/a", "n1", "");
    var b = pod("shop/b", "n1", "");
    var gone = pod("shop/gone", "n1", "");
    follower.follow(objects(b));
    follower.follow(objects(a));
    // The follower never sees this pod, whose address then rests.
    leader.apply(gone);
    var resting = leader.addresses("shop/gone");
    leader.delete(gone);
    leader.apply(a);
    leader.apply(b);
    var given = List.of(leader.addresses("shop/a"), leader.addresses("shop/b"));
    long revision = store.snapshot().revision();
    assertEquals(Set.of(), follower.follow(objects(pod("shop/new", "n1", ""))));
    assertEquals(revision, store.snapshot().revision());

    leader.close();
    follower.update(Map.of()).join();
    assertEquals(given, List.of(leader.addresses("shop/a"), leader.addresses("shop/b")));
    var all = Stream.concat(given.stream(), Stream.of(resting, leader.addresses("shop/new")));
    assertEquals(4, all.distinct().count());
    assertEquals(List.of(), follower.faults());
  }

  @Test
  void aFollowerThatLacksAnEventContradictsTheStore() {
    applyToBoth(twoNodes() + pod("shop/a", "n1", ""));
    for (var yaml : List.of(pod("shop/b", "n1", ""), policy("shop/closed", "podSelector: {}"))) {
      leader.apply(yaml);
      assertFalse(follower.follow(Map.of()).isEmpty(), yaml);
      assertEquals(Set.of(), follower.follow(objects(yaml)));
      leader.delete(yaml);
      assertFalse(follower.follow(Map.of()).isEmpty(), yaml);
      assertEquals(Set.of(), follower.follow(deleted(yaml)));
    }
  }

  @Test
  void aTakeoverCostsWhatTheFormerLeaderHasLeftUndone() {
    var pods = new StringBuilder(twoNodes());
    for (int i = 0; i < 200; i++) {
      pods.append(pod("shop/p" + i, "n" + (1 + i % 2), ""));
    }
    applyToBoth(pods.toString());
    leader.close();
    assertEquals(Set.of(), follower.follow(deleted(pod("shop/p0", "n1", ""))));

    long before = follower.work();
    follower.update(objects(pod("shop/new", "n1", ""))).join();
    assertTrue(leader.port("shop/new").isPresent() && leader.port("shop/p0").isEmpty());
    assertTrue(follower.work() - before < 20, () -> "work: " + (follower.work() - before));
  }
}
