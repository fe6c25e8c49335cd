package io.heddle.northbound.raft;

import io.heddle.model.FreePort;
import io.heddle.model.cluster.Membership.View;
import io.heddle.model.schema.FormatVersion;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.tls.Tls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Members in one process, named m1, m2 and m3 by default. */
public final class TestCluster implements AutoCloseable {
  static final Duration ELECTION = Duration.ofSeconds(1);

  /** Fetching a large state on a busy machine takes long; the member itself gives up earlier. */
  private static final long OPENING_SECONDS = 170;

  private static final long PATIENCE = TimeUnit.SECONDS.toNanos(120);

  /** On a busy machine a majority may need several elections, of up to 40 s in some tests. */
  private static final Duration OPENING = Duration.ofSeconds(120);

  final Map<String, InetSocketAddress> addresses = new TreeMap<>();
  public final Map<String, RaftStore> stores = new TreeMap<>();
  private final Map<String, FormatVersion> formatVersions = new TreeMap<>();
  private final Path data;
  private final Map<String, Tls> tls;
  private Duration election = ELECTION;
  private Duration heartbeat = Duration.ofMillis(200);
  private Duration commit = StoreSettings.alone(Path.of("")).commitTimeout();
  private int fileBytes = StoreSettings.alone(Path.of("")).segmentBytes();
  private Set<String> configured;

  public TestCluster(Path data) throws IOException {
    this(data, Map.of());
  }

  /** Creates members with these names. */
  TestCluster(Path data, String... names) throws IOException {
    this(data, Map.of(), List.of(names));
  }

  /**
   * @param tls TLS settings for traffic between members, by member name; read when a member opens
   */
  TestCluster(Path data, Map<String, Tls> tls) throws IOException {
    this(data, tls, List.of("m1", "m2", "m3"));
  }

  private TestCluster(Path data, Map<String, Tls> tls, List<String> names) throws IOException {
    this.data = data;
    this.tls = tls;
    for (var member : names) {
      addresses.put(member, FreePort.loopback());
    }
    this.configured = Set.copyOf(names);
  }

  /** Opens the members concurrently, because none serves before there is a majority. */
  public void open(String... names) throws Exception {
    var opening = new TreeMap<String, CompletableFuture<RaftStore>>();
    for (var member : names) {
      var thread = Executors.newSingleThreadExecutor();
      opening.put(
          member, CompletableFuture.supplyAsync(() -> RaftStore.open(settings(member)), thread));
      thread.shutdown();
    }
    for (var member : opening.keySet()) {
      stores.put(member, opening.get(member).get(OPENING_SECONDS, TimeUnit.SECONDS));
    }
  }

  /** Sets the configured members for stores opened from now on; initially all. */
  void configure(String... members) {
    configured = Set.of(members);
  }

  /** Sets the timeouts for stores opened from now on. */
  void pace(Duration electionTimeout, Duration beat, Duration commitTimeout) {
    election = electionTimeout;
    heartbeat = beat;
    commit = commitTimeout;
  }

  /** Sets the size of a log file for stores opened from now on. */
  void files(int bytes) {
    fileBytes = bytes;
  }

  /** Sets the format version that a member supports when it is next opened. */
  void formatVersion(String member, FormatVersion formatVersion) {
    formatVersions.put(member, formatVersion);
  }

  /** Deletes the data of a closed member, as if its disk were lost. */
  void wipe(String member) throws IOException {
    try (var files = Files.walk(data.resolve(member))) {
      for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  StoreSettings settings(String member) {
    var others = new TreeMap<>(addresses);
    others.keySet().retainAll(configured);
    others.remove(member);
    return StoreSettings.alone(data.resolve(member))
        .withTls(Optional.ofNullable(tls.get(member)))
        .clustered(member, addresses.get(member), others)
        .with(
            s ->
                s.electionTimeout(election)
                    .heartbeat(heartbeat)
                    .commitTimeout(commit)
                    .openTimeout(OPENING)
                    .segmentBytes(fileBytes)
                    .formatVersion(formatVersions.getOrDefault(member, FormatVersion.OWN)));
  }

  public RaftStore store(String member) {
    return stores.get(member);
  }

  public View view(String member) {
    return stores.get(member).membership().view();
  }

  public void close(String member) {
    stores.remove(member).close();
  }

  /** Waits until the views of all running members match. */
  public void await(Predicate<View> expected) throws InterruptedException {
    for (var member : stores.keySet()) {
      await(member, expected);
    }
  }

  public View await(String member, Predicate<View> expected) throws InterruptedException {
    long start = System.nanoTime();
    while (!expected.test(view(member))) {
      if (System.nanoTime() - start > PATIENCE) {
        throw new AssertionError(member + " still sees " + view(member));
      }
      Thread.sleep(10);
    }
    return view(member);
  }

  public void awaitRevision(long revision) throws InterruptedException {
    long start = System.nanoTime();
    for (var member : stores.entrySet()) {
      while (member.getValue().snapshot().revision() < revision) {
        if (System.nanoTime() - start > PATIENCE) {
          throw new AssertionError(
              member.getKey() + " is at " + member.getValue().snapshot().revision());
        }
        Thread.sleep(10);
      }
    }
  }

  @Override
  public void close() {
    stores.values().parallelStream().forEach(RaftStore::close);
  }
}
