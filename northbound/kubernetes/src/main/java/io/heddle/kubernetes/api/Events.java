package io.heddle.kubernetes.api;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.heddle.kubernetes.store.Fault;
import io.heddle.runtime.BackgroundTasks;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a Kubernetes event for each fault of an object. Faults that pass at once, such as a new
 * node without a podCIDR, get none.
 */
final class Events implements AutoCloseable {
  /** The most events in one second. */
  static final int PER_SECOND = 10;

  /** Kubernetes deletes events after an hour, so a lasting fault gets another one. */
  private static final Duration REPEAT = Duration.ofMinutes(50);

  private static final Logger LOG = LoggerFactory.getLogger(Events.class);

  private final KubernetesClient client;
  private final ScheduledExecutorService thread =
      BackgroundTasks.thread("heddle-kubernetes-events");
  private volatile List<Fault> faults = List.of();

  /** The time at which each fault is due for its next event. */
  private final Map<Fault, Instant> due = new HashMap<>();

  Events(KubernetesClient client) {
    this.client = client;
    BackgroundTasks.repeat(thread, this::send, 1, 1, TimeUnit.SECONDS);
  }

  void report(List<Fault> now) {
    faults = now;
  }

  private void send() {
    var lasting = faults.stream().filter(fault -> fault.subject().isPresent()).toList();
    due.keySet().retainAll(Set.copyOf(lasting));
    var now = Instant.now();
    lasting.stream()
        .filter(fault -> due.computeIfAbsent(fault, first -> now.plusSeconds(1)).isBefore(now))
        .limit(PER_SECOND)
        .forEach(fault -> due.put(fault, now.plus(create(fault, now))));
  }

  /** Returns the time until the next attempt. */
  private Duration create(Fault fault, Instant now) {
    var event = event(fault, now);
    try {
      client.v1().events().inNamespace(event.getMetadata().getNamespace()).resource(event).create();
      return REPEAT;
    } catch (KubernetesClientException failure) {
      LOG.debug("Cannot create an event about {}", fault.owner(), failure);
      return failure.getCode() == HttpURLConnection.HTTP_FORBIDDEN
          ? REPEAT
          : Duration.ofSeconds(10);
    }
  }

  private static Event event(Fault fault, Instant now) {
    var subject = fault.subject().orElseThrow();
    var id = subject.id();
    var time = now.truncatedTo(ChronoUnit.SECONDS).toString();
    return new EventBuilder()
        .withNewMetadata()
        .withNamespace(id.kind().hasNamespaces() ? id.namespace() : "default")
        .withName("heddle." + UUID.randomUUID())
        .endMetadata()
        .withNewInvolvedObject()
        .withApiVersion(id.kind().apiVersion())
        .withKind(id.kind().text())
        .withNamespace(id.namespace())
        .withName(id.name())
        .withUid(subject.uid())
        .endInvolvedObject()
        .withNewSource()
        .withComponent("heddle")
        .endSource()
        .withType("Warning")
        .withReason("NotRealised")
        .withMessage(fault.message())
        .withCount(1)
        .withFirstTimestamp(time)
        .withLastTimestamp(time)
        .build();
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
