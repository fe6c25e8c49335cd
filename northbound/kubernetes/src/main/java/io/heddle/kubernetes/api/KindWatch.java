package io.heddle.kubernetes.api;

import com.google.common.base.Throwables;
import com.google.common.collect.Comparators;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceList;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.AnyNamespaceOperation;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * The informer of one kind. An optional kind that the API server lacks counts as having no objects,
 * and its informer starts when the kind is installed.
 */
final class KindWatch {
  /** The pause between requests for a kind that the server does not deliver. */
  private static final Duration PAUSE = Duration.ofSeconds(2);

  /** The same for kinds without effect. */
  private static final Duration LONG_PAUSE = Duration.ofSeconds(8);

  /**
   * The pause for an absent kind doubles up to this one. It applies while no watch of the
   * definitions shows that the kind is not installed.
   */
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);

  /**
   * The number of replies that a kind with objects does not exist, after which that is believed.
   */
  private static final int MISSES = 30;

  private final ObjectKind kind;
  private final AnyNamespaceOperation<GenericKubernetesResource, GenericKubernetesResourceList, ?>
      objects;
  private final WatchRequests requests;
  private final Definitions definitions;
  private final ForwardingStore store;
  private volatile Optional<SharedIndexInformer<GenericKubernetesResource>> informer =
      Optional.empty();
  private volatile boolean absent;
  private volatile Optional<String> fault = Optional.empty();
  private long asked = System.nanoTime() - LONG_PAUSE.toNanos();
  private volatile boolean expected;
  private int misses;
  private Duration pause;

  /** The version of the definition at the last check. */
  private Optional<String> defined = Optional.empty();

  private boolean closed;

  KindWatch(
      KubernetesClient client,
      WatchRequests requests,
      Definitions definitions,
      ObjectKind kind,
      BiConsumer<ObjectId, Optional<ClusterObject>> sink) {
    this.kind = kind;
    this.requests = requests;
    this.definitions = definitions;
    this.pause = firstPause();
    this.store = new ForwardingStore(kind, sink);
    this.objects = client.genericKubernetesResources(definition(kind)).inAnyNamespace();
  }

  static ResourceDefinitionContext definition(ObjectKind kind) {
    int slash = kind.apiVersion().indexOf('/');
    return new ResourceDefinitionContext.Builder()
        .withGroup(kind.apiVersion().substring(0, Math.max(0, slash)))
        .withVersion(kind.apiVersion().substring(slash + 1))
        .withKind(kind.text())
        .withPlural(kind.plural())
        .withNamespaced(kind.hasNamespaces())
        .build();
  }

  boolean isAbsent() {
    return absent;
  }

  boolean isCurrent() {
    return absent
        || (requests.isWatched(kind.plural())
            && informer.filter(SharedIndexInformer::hasSynced).isPresent());
  }

  /** Returns the last failure, while the kind is not current. */
  Optional<String> fault() {
    return fault.filter(why -> !isCurrent());
  }

  /** Starts or stops the informer, or finds out why it does not work. Only one thread calls it. */
  void check() {
    var version = definitions.version(kind);
    if (!absent || !version.equals(defined)) {
      pause = firstPause();
    }
    defined = version;
    if (absent ? definitions.cover(kind) && version.isEmpty() : isCurrent()) {
      fault = Optional.empty();
    } else if (System.nanoTime() - asked >= pause.toNanos()) {
      pause = absent ? Comparators.min(pause.multipliedBy(2), LONGEST_PAUSE) : pause;
      ask();
      asked = System.nanoTime();
    }
  }

  private Duration firstPause() {
    return kind.isOnlyReported() ? LONG_PAUSE : PAUSE;
  }

  private void ask() {
    try {
      objects.list(new ListOptionsBuilder().withLimit(1L).build());
      absent = false;
      start();
      requests
          .refusal(kind)
          .ifPresent(
              code ->
                  fault =
                      Optional.of(
                          "refuses to watch its " + kind.plural() + " with status " + code));
    } catch (KubernetesClientException failure) {
      if (kind.isOptional() && failure.getCode() == HttpURLConnection.HTTP_NOT_FOUND) {
        missing();
      } else {
        failed(failure);
      }
    }
  }

  /** Has the kind's absence doubted, because the store has rows of its objects. */
  void expect() {
    expected = true;
  }

  /** Returns whether the server replies at all. A watch cannot tell silence from a dead peer. */
  boolean replies() {
    try {
      objects.list(new ListOptionsBuilder().withLimit(1L).build());
      return true;
    } catch (KubernetesClientException failure) {
      return failure.getCode() > 0;
    }
  }

  /**
   * Kubernetes deletes the objects of a kind before the kind. If some remain, the server has
   * probably not loaded their definition yet, as after its start.
   */
  private void missing() {
    if ((store.size() == 0 && !expected) || ++misses >= MISSES) {
      stop();
      store.clear();
      absent = true;
    }
  }

  private synchronized void start() {
    misses = 0;
    expected = false;
    if (!closed && informer.isEmpty()) {
      var started =
          objects
              .withLimit(WatchRequests.PAGE)
              .runnableInformer(0)
              .removeNamespaceIndex()
              .itemStore(store)
              .exceptionHandler(
                  (wasStarted, failure) -> {
                    failed(failure);
                    return true;
                  });
      informer = Optional.of(started);
      var unused = started.start();
    }
  }

  private void failed(Throwable failure) {
    var why =
        Throwables.getCausalChain(failure).stream()
            .filter(cause -> cause instanceof KubernetesClientException e && e.getStatus() != null)
            .map(cause -> ((KubernetesClientException) cause).getStatus().getMessage())
            .filter(Objects::nonNull)
            .findFirst()
            .orElseGet(() -> unreachable(failure));
    fault = Optional.of("does not deliver its " + kind.plural() + ": " + why);
  }

  private static String unreachable(Throwable failure) {
    return Throwables.getCausalChain(failure).stream().anyMatch(ConnectException.class::isInstance)
        ? "it accepts no connection"
        : Throwables.getRootCause(failure).toString();
  }

  private synchronized void stop() {
    informer.ifPresent(SharedIndexInformer::stop);
    informer = Optional.empty();
  }

  synchronized void close() {
    closed = true;
    stop();
  }
}
