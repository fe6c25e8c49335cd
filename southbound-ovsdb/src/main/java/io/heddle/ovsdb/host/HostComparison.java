package io.heddle.ovsdb.host;

import io.heddle.model.host.Moves;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.ovsdb.wire.TableChanges;
import io.heddle.v1.PortBinding;
import java.util.Collection;
import java.util.Optional;
import java.util.UUID;

/**
 * Compares one host with the store. It keeps its results and computes only those again that changes
 * have made {@link Outdated}: the results for single interfaces, or those for the infrastructure,
 * which is all that does not depend on VMs. They equal the results of a new comparison. Not
 * thread-safe.
 */
public final class HostComparison {
  /** What all results depend on. */
  private record Basis(UUID chassis, Optional<String> bridge, Optional<UUID> bridgeRow) {}

  /** The results that have the same basis. */
  private static final class Results {
    final Basis basis;
    final Bindings bindings;
    final PortSettings ports = new PortSettings();

    /** Of the infrastructure; empty while it differs, because the changes may be refused. */
    Optional<Observation> observation = Optional.empty();

    Optional<HostConfiguration> configuration = Optional.empty();

    /** A host may be observed several times before it is configured. */
    Outdated sinceObserved = new Outdated();

    Outdated sinceConfigured = new Outdated();

    Results(Basis basis, Moves moves) {
      this.basis = basis;
      this.bindings = new Bindings(basis.chassis(), moves);
    }
  }

  private final Moves moves;
  private HostState host;
  private Optional<Results> results = Optional.empty();

  HostComparison(HostState host) {
    this(host, Moves.withoutMemory());
  }

  public HostComparison(HostState host, Moves moves) {
    this.host = host;
    this.moves = moves;
  }

  public HostState host() {
    return host;
  }

  /** Discards the host's rows, before they are read again. */
  public void clear() {
    host = HostState.empty();
    forget();
  }

  /** Takes an update of the host's database. */
  public void hostChanged(TableChanges changes) {
    var before = host;
    host = host.after(changes);
    if (results.isPresent()) {
      outdate(Outdated.by(changes, before, host));
    }
  }

  /** Takes what changes have made invalid. Later calls must get snapshots with these changes. */
  public void outdate(Outdated outdated) {
    results.ifPresent(
        kept -> {
          kept.sinceObserved.addAll(outdated);
          kept.sinceConfigured.addAll(outdated);
        });
  }

  /** Discards all results, so that the next comparison needs no knowledge of earlier changes. */
  public void forget() {
    results = Optional.empty();
  }

  /** Returns the facts that the store lacks about the host with this chassis name. */
  public Observation observe(String name, JoinRequest request, Snapshot snapshot) {
    var chassis = Observation.chassis(snapshot, name);
    if (chassis.isEmpty()) {
      forget();
      return Observation.ofInfrastructure(name, request, host, snapshot);
    }
    var kept = results(chassis.get(), request, snapshot);
    var outdated = kept.sinceObserved;
    kept.sinceObserved = new Outdated();
    var infrastructure =
        kept.observation
            .filter(last -> !outdated.infrastructure())
            .orElseGet(() -> Observation.ofInfrastructure(name, request, host, snapshot));
    kept.observation = Optional.of(infrastructure).filter(o -> o.operations().isEmpty());
    // Without a valid name of the bridge the bindings stay.
    return request.bridge().isEmpty()
        ? infrastructure
        : infrastructure.and(
            kept.bindings.compare(outdated.interfaces(), host, bridge(request), snapshot));
  }

  /**
   * Returns the edits that the host needs.
   *
   * @param targets controller targets of all members, at least one
   */
  public HostConfiguration configure(
      Row chassis, JoinRequest request, Snapshot snapshot, Collection<String> targets) {
    var kept = results(chassis, request, snapshot);
    var outdated = kept.sinceConfigured;
    kept.sinceConfigured = new Outdated();
    var infrastructure =
        kept.configuration
            .filter(last -> !outdated.infrastructure())
            .orElseGet(
                () ->
                    HostConfiguration.ofInfrastructure(chassis, request, host, snapshot, targets));
    kept.configuration = Optional.of(infrastructure).filter(c -> c.edits().isEmpty());
    return bridge(request)
        .map(
            bridge ->
                kept.ports.addTo(
                    infrastructure, outdated, chassis, request, host, bridge, snapshot))
        .orElse(infrastructure);
  }

  private Optional<Bridge> bridge(JoinRequest request) {
    return request.bridge().flatMap(host::bridge);
  }

  private Results results(Row chassis, JoinRequest request, Snapshot snapshot) {
    var basis = new Basis(chassis.uuid(), request.bridge(), bridge(request).map(Bridge::uuid));
    if (results.filter(kept -> kept.basis.equals(basis)).isEmpty()) {
      results = Optional.of(new Results(basis, moves));
      var all = new Outdated();
      host.index().interfaceNames().keysIterator().forEach(all::addInterface);
      for (var uuid : snapshot.index(PortBinding.class, "chassis", chassis.uuid().toString())) {
        all.addInterface(snapshot.get(PortBinding.class, uuid).orElseThrow().getInterface());
      }
      outdate(all);
    }
    return results.get();
  }
}
