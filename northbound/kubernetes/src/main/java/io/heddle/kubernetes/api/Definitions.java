package io.heddle.kubernetes.api;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.heddle.kubernetes.object.ObjectKind;
import java.time.Duration;
import java.util.Optional;

/** Watches the CustomResourceDefinitions, so that kinds that are not installed need no polling. */
final class Definitions {
  static final String PLURAL = "customresourcedefinitions";

  /** The pause between attempts, while the role does not allow the watch. */
  private static final Duration PAUSE = Duration.ofMinutes(5);

  private static final ResourceDefinitionContext KIND =
      new ResourceDefinitionContext.Builder()
          .withGroup("apiextensions.k8s.io")
          .withVersion("v1")
          .withKind("CustomResourceDefinition")
          .withPlural(PLURAL)
          .withNamespaced(false)
          .build();

  private final KubernetesClient client;
  private final WatchRequests requests;
  private volatile Optional<SharedIndexInformer<GenericKubernetesResource>> informer =
      Optional.empty();
  private long asked = System.nanoTime() - PAUSE.toNanos();
  private boolean closed;

  Definitions(KubernetesClient client, WatchRequests requests) {
    this.client = client;
    this.requests = requests;
  }

  /** Whether {@link #version} follows the server for this kind. */
  boolean cover(ObjectKind kind) {
    return kind != ObjectKind.SERVICE_CIDR
        && requests.isWatched(PLURAL)
        && informer.filter(SharedIndexInformer::hasSynced).isPresent();
  }

  /** Returns the resourceVersion of a kind's definition, if one is known. */
  Optional<String> version(ObjectKind kind) {
    var name = kind.plural() + "." + KindWatch.definition(kind).getGroup();
    return informer
        .map(all -> all.getStore().getByKey(name))
        .map(definition -> definition.getMetadata().getResourceVersion());
  }

  /** Starts the informer when the server allows it. Only one thread calls it. */
  void check() {
    if (informer.isPresent() || System.nanoTime() - asked < PAUSE.toNanos()) {
      return;
    }
    try {
      client.genericKubernetesResources(KIND).list(new ListOptionsBuilder().withLimit(1L).build());
      start();
    } catch (KubernetesClientException _) {
      asked = System.nanoTime();
    }
  }

  private synchronized void start() {
    if (!closed) {
      var started =
          client
              .genericKubernetesResources(KIND)
              .withLimit(WatchRequests.PAGE)
              .runnableInformer(0)
              .removeNamespaceIndex()
              .exceptionHandler((wasStarted, failure) -> true);
      informer = Optional.of(started);
      var unused = started.start();
    }
  }

  synchronized void close() {
    closed = true;
    informer.ifPresent(SharedIndexInformer::stop);
  }
}
