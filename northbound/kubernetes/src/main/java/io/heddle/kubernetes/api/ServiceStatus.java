package io.heddle.kubernetes.api;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.heddle.kubernetes.object.AddressRequest;
import io.heddle.kubernetes.store.Fault;
import io.heddle.kubernetes.store.Grant;
import io.heddle.runtime.BackgroundTasks;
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

/** Writes the addresses of pools into the status of services. */
final class ServiceStatus implements AutoCloseable {
  /** The pause before a write is repeated that has failed, or that the watch has not shown. */
  private static final Duration REPEAT = Duration.ofSeconds(2);

  private static final long CHECK_MILLIS = 100;
  private static final ResourceDefinitionContext SERVICES =
      new ResourceDefinitionContext.Builder()
          .withGroup("")
          .withVersion("v1")
          .withKind("Service")
          .withPlural("services")
          .withNamespaced(true)
          .build();

  private record Attempt(long nanos, Optional<Fault> fault) {}

  private final KubernetesClient client;
  private final ScheduledExecutorService thread =
      BackgroundTasks.thread("heddle-kubernetes-status");
  private final Map<Grant, Attempt> attempts = new ConcurrentHashMap<>();
  private volatile Set<Grant> pending = Set.of();

  ServiceStatus(KubernetesClient client) {
    this.client = client;
    BackgroundTasks.repeat(thread, this::send, 0, CHECK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Replaces the pending writes, and returns the failures of earlier attempts. */
  List<Fault> write(Set<Grant> grants) {
    pending = grants;
    return attempts.values().stream().flatMap(attempt -> attempt.fault.stream()).toList();
  }

  private void send() {
    attempts.keySet().retainAll(pending);
    for (var grant : pending) {
      var last = attempts.get(grant);
      if (pending.contains(grant)
          && (last == null || System.nanoTime() - last.nanos > REPEAT.toNanos())) {
        attempts.put(grant, new Attempt(System.nanoTime(), patch(grant)));
      }
    }
  }

  private Optional<Fault> patch(Grant grant) {
    var id = grant.service().id();
    try {
      client
          .genericKubernetesResources(SERVICES)
          .inNamespace(id.namespace())
          .resource(ForwardingStore.stub(id))
          .subresource("status")
          .patch(
              PatchContext.of(PatchType.STRATEGIC_MERGE),
              client.getKubernetesSerialization().asJson(body(grant)));
      return Optional.empty();
    } catch (KubernetesClientException failure) {
      var why = failure.getStatus() == null ? "no reply" : failure.getStatus().getMessage();
      return Optional.of(
          new Fault(
              id.toString(),
              Optional.of(grant.service()),
              "its addresses cannot be written: "
                  + why
                  + "; check that Heddle may patch services/status"));
    }
  }

  /** With the UID, the server refuses the patch for a successor with the same name. */
  private static Map<String, ?> body(Grant grant) {
    var ingress = grant.addresses().stream().map(ip -> Map.of("ip", ip.toString())).toList();
    var condition =
        ingress.isEmpty()
            ? Map.of("type", AddressRequest.CONDITION, "$patch", "delete")
            : Map.of(
                "type", AddressRequest.CONDITION,
                "status", "True",
                "reason", "AddressPool",
                "message", "",
                "lastTransitionTime", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
    return Map.of(
        "metadata", Map.of("uid", grant.service().uid()),
        "status",
            Map.of("loadBalancer", Map.of("ingress", ingress), "conditions", List.of(condition)));
  }

  @Override
  public void close() {
    pending = Set.of();
    thread.shutdownNow();
  }
}
