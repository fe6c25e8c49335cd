package io.heddle.kubernetes.api;

import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.store.Fault;
import io.heddle.kubernetes.store.Patch;
import io.heddle.runtime.BackgroundTasks;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A connection to Kubernetes' API server: watches all kinds, and collects their changes. */
public final class ApiServer implements ClusterObjects {
  /** The first pause before a lost watch is repeated. The client doubles it five times. */
  private static final int RECONNECT_MILLIS = 100;

  private static final long CHECK_MILLIS = 500;
  private static final long PROBE_SECONDS = 10;

  /**
   * Where the API server is.
   *
   * @param kubeconfig without it, the credentials are those of the pod's service account
   * @param url replaces the address in the file or in the pod's environment
   */
  public record Location(Optional<Path> kubeconfig, Optional<String> url) implements Source {
    @Override
    public ApiServer open(Set<ObjectKind> expected, Runnable changed) {
      return new ApiServer(this, expected, changed);
    }
  }

  private final KubernetesClient client;
  private final List<KindWatch> watches;
  private final Definitions definitions;
  private final Events events;
  private final Patches patches;
  private final Runnable changed;
  private final ScheduledExecutorService thread = BackgroundTasks.thread("heddle-kubernetes-api");
  private volatile boolean dead;
  private Map<ObjectId, Optional<ClusterObject>> changes = new LinkedHashMap<>();

  public ApiServer(Location location, Set<ObjectKind> expected, Runnable changed) {
    this.changed = changed;
    var requests = new WatchRequests();
    this.client = client(location, requests);
    this.definitions = new Definitions(client, requests);
    this.events = new Events(client);

    this.watches =
        Stream.of(ObjectKind.values())
            .map(kind -> new KindWatch(client, requests, definitions, kind, this::put))
            .toList();
    this.patches = new Patches(client, kind -> watches.get(kind.ordinal()).isAbsent());
    expected.forEach(kind -> watches.get(kind.ordinal()).expect());
    BackgroundTasks.repeat(thread, this::check, 0, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    BackgroundTasks.repeat(thread, this::probe, PROBE_SECONDS, PROBE_SECONDS, TimeUnit.SECONDS);
  }

  private void check() {

    watches.forEach(KindWatch::check);
    if (isCurrent()) {
      definitions.check();
    }
  }

  private void probe() {
    var any = watches.get(0);
    if (isCurrent() && !any.replies() && !any.replies() && isCurrent()) {
      dead = true;
      changed.run();
    }
  }

  @Override
  public boolean isDead() {
    return dead;
  }

  private static KubernetesClient client(Location location, WatchRequests requests) {
    var config =
        location
            .kubeconfig()
            .map(file -> Config.fromKubeconfig(file.toFile()))
            .orElseGet(() -> Config.autoConfigure(null));
    location
        .kubeconfig()
        .flatMap(file -> TokenFile.of(file, config))
        .ifPresent(config::setOauthTokenProvider);
    location.url().ifPresent(url -> config.setMasterUrl(url.endsWith("/") ? url : url + "/"));
    config.setUserAgent("heddle");
    config.setOnlyHttpWatches(true);
    config.setWatchReconnectInterval(RECONNECT_MILLIS);
    config.setRequestRetryBackoffLimit(1);
    // Without the client's model classes, objects stay maps, whatever fields a newer server adds.
    var serialization = new KubernetesSerialization(AnyJson.mapper(), false);
    serialization.registerKubernetesResource(Status.class);
    return new KubernetesClientBuilder()
        .withConfig(config)
        .withKubernetesSerialization(serialization)
        .withHttpClientFactory(new JdkHttpClientFactory())
        .withHttpClientBuilderConsumer(http -> http.addOrReplaceInterceptor("watches", requests))
        .build();
  }

  private void put(ObjectId id, Optional<ClusterObject> object) {
    synchronized (this) {
      changes.put(id, object);
    }
    changed.run();
  }

  @Override
  public boolean isCurrent() {
    return needed().allMatch(KindWatch::isCurrent);
  }

  /** Pods do not wait for kinds that have no effect. */
  private Stream<KindWatch> needed() {
    return Stream.of(ObjectKind.values())
        .filter(kind -> !kind.isOnlyReported())
        .map(kind -> watches.get(kind.ordinal()));
  }

  @Override
  public synchronized Map<ObjectId, Optional<ClusterObject>> take() {
    var taken = changes;
    changes = new LinkedHashMap<>();
    return taken;
  }

  @Override
  public Optional<String> fault() {
    return needed()
        .flatMap(watch -> watch.fault().stream())
        .findFirst()
        .map(
            why ->
                "new pods, services and policies have no effect, because %s %s; check kubernetes.server and the role of the service account"
                    .formatted(this, why));
  }

  @Override
  public List<Fault> write(Set<Patch> pending) {
    return patches.write(pending);
  }

  @Override
  public void report(List<Fault> faults) {
    events.report(faults);
  }

  @Override
  public String toString() {
    return client.getMasterUrl().toString();
  }

  @Override
  public void close() {
    thread.shutdownNow();
    events.close();
    patches.close();
    watches.forEach(KindWatch::close);
    definitions.close();
    client.close();
  }
}
