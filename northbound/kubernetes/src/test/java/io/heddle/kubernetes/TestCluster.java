package io.heddle.kubernetes;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.google.common.collect.Maps;
import com.google.gson.Gson;
import io.heddle.kubernetes.cluster.ClusterSettings;
import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.Fields;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.store.RowWriter;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.store.Store;
import io.heddle.v1.LogicalSwitchPort;
import java.time.Clock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Gives objects to the watcher's translation without an API server, and writes its rows. */
public final class TestCluster implements AutoCloseable {
  public static final RowWriter.Author AUTHOR =
      new RowWriter.Author("m1", Clock.systemUTC(), Runnable::run);

  public static final ClusterSettings SETTINGS = WatcherSettings.translation("", "6640", "6653");

  private final Store store;
  private final int operations;
  private final Map<ObjectId, Optional<ClusterObject>> objects = new LinkedHashMap<>();
  private ClusterSettings settings = SETTINGS;
  private Reconciler reconciler;
  private Optional<Reconciler> follower = Optional.empty();
  private int updates;
  private int takeovers;

  public TestCluster(Store store) {
    this(store, RowWriter.OPERATIONS);
  }

  TestCluster(Store store, int operations) {
    this.store = store;
    this.operations = operations;
    this.reconciler = new Reconciler(store, settings, AUTHOR, operations, () -> {});
  }

  /** Adds or replaces the objects in a YAML list. */
  public void apply(String yaml) {
    update(read(Manifests.parse(yaml)));
  }

  public void delete(String yaml) {
    var deleted = read(Manifests.parse(yaml));
    deleted.replaceAll((id, object) -> Optional.empty());
    update(deleted);
  }

  public static Map<ObjectId, Optional<ClusterObject>> read(List<Map<?, ?>> written) {
    var read = new LinkedHashMap<ObjectId, Optional<ClusterObject>>();
    for (var object : written) {
      var id = Manifests.id(object);
      read.put(id, id.kind().read(Fields.of(object)).map(ClusterObject.class::cast));
    }
    return read;
  }

  /** Follows changes of the store. */
  public void settle() {
    update(Map.of());
  }

  /** Starts anew with all objects but these, as a new leader does. */
  void restartWithout(String yaml) {
    restartWith(Maps.transformValues(read(Manifests.parse(yaml)), object -> Optional.empty()));
  }

  /** Starts anew after changes that no leader has seen. */
  void restartWith(Map<ObjectId, Optional<ClusterObject>> changes) {
    reconciler.close();
    var warm = follower.filter(one -> one.follow(changes).isEmpty());
    boolean followed = follower.isPresent();
    follower.filter(_ -> warm.isEmpty()).ifPresent(Reconciler::close);
    follower = Optional.empty();
    reconciler = warm.orElseGet(this::newReconciler);
    takeovers += warm.isPresent() ? 1 : 0;
    objects.putAll(changes);
    objects.values().removeIf(Optional::isEmpty);
    update(warm.isPresent() ? Map.of() : new LinkedHashMap<>(objects));
    if (followed) {
      addFollower();
    }
  }

  /** From now on a follower gets all objects too, and takes over at a restart if it may. */
  void addFollower() {
    if (follower.isEmpty()) {
      follower = Optional.of(newReconciler());
      follower.get().follow(new LinkedHashMap<>(objects));
    }
  }

  /** Returns how often a follower has taken over. */
  int takeovers() {
    return takeovers;
  }

  private Reconciler newReconciler() {
    return new Reconciler(store, settings, AUTHOR, operations, () -> {});
  }

  void restart() {
    restartWithout("[]");
  }

  /** Repeats the update until it writes nothing, as the watcher does after each commit. */
  public void update(Map<ObjectId, Optional<ClusterObject>> changes) {
    objects.putAll(changes);
    objects.values().removeIf(Optional::isEmpty);
    // The follower gets an event now before and now after the leader's commit.
    boolean early = ++updates % 2 == 0;
    follower.ifPresent(one -> one.follow(early ? changes : Map.of()));
    reconciler.update(changes).join();
    follower.ifPresent(one -> one.follow(early ? Map.of() : changes));
    for (int round = 0; round < 3; round++) {
      long revision = store.snapshot().revision();
      reconciler.update(Map.of()).join();
      if (store.snapshot().revision() == revision) {
        return;
      }
    }
    fail("the rows do not settle");
  }

  Reconciler reconciler() {
    return reconciler;
  }

  /** Returns the pending writes of an object, such as "Node n1", as JSON with single quotes. */
  String patches(String target) {
    return reconciler.patches().stream()
        .filter(patch -> patch.target().toString().equals(target))
        .map(patch -> patch.verb() + " " + new Gson().toJson(patch.body()).replace('"', '\''))
        .collect(Collectors.joining());
  }

  void assertFault(String text) {
    assertTrue(faults().toString().contains(text), faults()::toString);
  }

  void assertPatch(String target, String... parts) {
    for (var part : parts) {
      assertTrue(patches(target).contains(part), patches(target));
    }
  }

  /** Starts anew with other settings. The key lacks "kubernetes.". */
  void configure(String key, String value) {
    settings = WatcherSettings.translation(Map.of(key, value), "6640", "6653");
    restart();
  }

  /** Returns each fault as "OWNER: MESSAGE". */
  public List<String> faults() {
    return reconciler.faults().stream().map(f -> f.owner() + ": " + f.message()).sorted().toList();
  }

  public Optional<LogicalSwitchPort> port(String name) {
    var snapshot = store.snapshot();
    return snapshot.index(LogicalSwitchPort.class, "name", name).stream()
        .flatMap(uuid -> snapshot.get(LogicalSwitchPort.class, uuid).stream())
        .findFirst();
  }

  /** Returns the IP addresses of a port. */
  public List<String> addresses(String port) {
    return PortAddresses.listed(port(port).orElseThrow()).stream().map(Address::toString).toList();
  }

  @Override
  public void close() {
    reconciler.close();
    follower.ifPresent(Reconciler::close);
  }
}
