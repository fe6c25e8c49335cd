package io.heddle.kubernetes.api;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.store.Fault;
import io.heddle.kubernetes.store.Patch;
import io.heddle.runtime.BackgroundTasks;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Writes to the API server, until the watches show the result. */
final class Patches implements AutoCloseable {
  /** The pause before a write is repeated that has failed, or that the watch has not shown. */
  private static final Duration REPEAT = Duration.ofSeconds(2);

  private static final long CHECK_MILLIS = 100;

  private record Attempt(long nanos, Optional<Fault> fault) {}

  private final KubernetesClient client;
  private final Predicate<ObjectKind> absent;
  private final ScheduledExecutorService thread =
      BackgroundTasks.thread("heddle-kubernetes-status");
  private final Map<Patch, Attempt> attempts = new ConcurrentHashMap<>();
  private volatile Set<Patch> pending = Set.of();

  /**
   * @param absent whether the server lacks a kind, so that its objects must wait
   */
  Patches(KubernetesClient client, Predicate<ObjectKind> absent) {
    this.client = client;
    this.absent = absent;
    BackgroundTasks.repeat(thread, this::send, 0, CHECK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Replaces the pending writes, and returns the failures of earlier attempts. */
  List<Fault> write(Set<Patch> patches) {
    pending = patches;
    return attempts.values().stream().flatMap(attempt -> attempt.fault.stream()).toList();
  }

  private void send() {
    attempts.keySet().retainAll(pending);
    for (var patch : pending) {
      var last = attempts.get(patch);
      if (!absent.test(patch.target().kind())
          && pending.contains(patch)
          && (last == null || System.nanoTime() - last.nanos > REPEAT.toNanos())) {
        attempts.put(patch, new Attempt(System.nanoTime(), attempt(patch)));
      }
    }
  }

  private Optional<Fault> attempt(Patch patch) {
    try {
      request(patch);
      return Optional.empty();
    } catch (KubernetesClientException failure) {
      if (failure.getCode() == HttpURLConnection.HTTP_NOT_FOUND
          || (failure.getCode() == HttpURLConnection.HTTP_CONFLICT
              && patch.verb() == Patch.Verb.PATCH)) {
        // The object has changed, or it or its kind is gone. The watches will show that.
        return Optional.empty();
      }
      var why = failure.getStatus() == null ? "no reply" : failure.getStatus().getMessage();
      var remedy =
          failure.getCode() == HttpURLConnection.HTTP_FORBIDDEN
              ? "; apply Heddle's current manifest"
              : "";
      var subject = patch.subject();
      return Optional.of(
          new Fault(
              subject.id().toString(),
              Optional.of(subject),
              patch.what() + " cannot be written: " + why + remedy));
    }
  }

  private void request(Patch patch) {
    var id = patch.target();
    var json = client.getKubernetesSerialization();
    var body =
        json.asJson(patch.body())
            .replace(
                '"' + Patch.NOW + '"', "\"" + Instant.now().truncatedTo(ChronoUnit.SECONDS) + '"');
    var all = client.genericKubernetesResources(KindWatch.definition(id.kind()));
    var objects = id.kind().hasNamespaces() ? all.inNamespace(id.namespace()) : all;
    var object = objects.resource(ForwardingStore.stub(id));
    // Only Kubernetes' own kinds can merge lists of conditions.
    var type =
        PatchContext.of(id.kind().isOptional() ? PatchType.JSON_MERGE : PatchType.STRATEGIC_MERGE);
    switch (patch.verb()) {
      case STATUS -> object.subresource("status").patch(type, body);
      case PATCH -> object.patch(type, body);
      case CREATE ->
          objects.resource(json.unmarshal(body, GenericKubernetesResource.class)).create();
      case DELETE -> object.delete();
    }
  }

  @Override
  public void close() {
    pending = Set.of();
    thread.shutdownNow();
  }
}
