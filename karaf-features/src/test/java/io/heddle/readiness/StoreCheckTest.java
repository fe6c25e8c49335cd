package io.heddle.readiness;

import static io.heddle.model.Eventually.becomes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Eventually;
import io.heddle.model.FreePort;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.northbound.raft.RaftStore;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.v1.LogicalSwitch;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the check on real stores. */
class StoreCheckTest {
  private static final Duration DEADLINE = Duration.ofSeconds(60);

  @TempDir Path folder;

  private final StoreCheck check = new StoreCheck(Duration.ofMillis(50), Duration.ofSeconds(2));
  private final List<Store> open = new ArrayList<>();

  @AfterEach
  void close() {
    open.forEach(Store::close);
  }

  @Test
  void closedAndReopenedStoreIsDetected() {
    assertEquals(List.of("there is no store"), check.check(Optional.empty()));
    var settings = StoreSettings.alone(folder);
    var store = open(settings);
    await(store, List::isEmpty);
    store.close();
    await(store, List.of("the store accepts no commits: the store is closed")::equals);
    assertEquals(List.of("there is no store"), check.check(Optional.empty()));
    await(open(settings), List::isEmpty);
  }

  /** The check commits an empty transaction, which must not make a revision. */
  @Test
  void checkDoesNotChangeTheRevision() {
    var store = open(StoreSettings.alone(folder));
    var row = LogicalSwitch.newBuilder().setName("s").build();
    store.commit(Edit.transaction(Edit.put(row))).join();
    for (int i = 0; i < 20; i++) {
      await(store, List::isEmpty);
    }
    assertEquals(2, store.snapshot().revision());
  }

  @Test
  void memberWithoutAMajorityIsNotReady() throws Exception {
    var settings = three();
    var stores = open(settings);
    await(stores.get(0), List::isEmpty);
    stores.get(1).close();
    await(stores.get(0), List::isEmpty);
    stores.get(2).close();
    var found = await(stores.get(0), lacking -> !lacking.isEmpty());
    // The message depends on whether the check's commit was refused or is still pending.
    assertTrue(
        found.get(0).matches("the store (accepts no commits: |has not answered for ).*"),
        found.toString());
    open(settings.get(2));
    await(stores.get(0), List::isEmpty);
  }

  private RaftStore open(StoreSettings settings) {
    var store = RaftStore.open(settings);
    open.add(store);
    return store;
  }

  /** Opens all at the same time, because a single member waits for a majority. */
  private List<RaftStore> open(List<StoreSettings> settings) {
    var opening =
        settings.stream()
            .map(
                each ->
                    CompletableFuture.supplyAsync(
                        () -> RaftStore.open(each), task -> new Thread(task).start()))
            .toList();
    var stores = opening.stream().map(CompletableFuture::join).toList();
    open.addAll(stores);
    return stores;
  }

  private List<StoreSettings> three() {
    Map<String, InetSocketAddress> members = new HashMap<>();
    for (var name : List.of("a", "b", "c")) {
      members.put(name, FreePort.loopback());
    }
    var settings = new ArrayList<StoreSettings>();
    for (var name : List.of("a", "b", "c")) {
      var peers = new HashMap<>(members);
      var own = peers.remove(name);
      settings.add(
          StoreSettings.alone(folder.resolve(name))
              .clustered(name, own, peers)
              .with(
                  s ->
                      s.sessionTimeout(DEADLINE)
                          .commitTimeout(DEADLINE.dividedBy(12))
                          .openTimeout(Eventually.PATIENCE)));
    }
    return settings;
  }

  private List<String> await(Store store, Predicate<List<String>> wanted) {
    var found = new AtomicReference<List<String>>();
    becomes(
        "as wanted",
        () -> {
          found.set(check.check(Optional.of(store)));
          return wanted.test(found.get()) ? "as wanted" : found.toString();
        });
    return found.get();
  }
}
