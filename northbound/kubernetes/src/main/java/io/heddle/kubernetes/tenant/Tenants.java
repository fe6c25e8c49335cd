package io.heddle.kubernetes.tenant;

import com.google.common.collect.Sets;
import io.heddle.engine.InputEngine.Rule;
import io.heddle.engine.Reads;
import io.heddle.kubernetes.cluster.ClusterSettings;
import io.heddle.kubernetes.cluster.Inventory;
import io.heddle.kubernetes.object.AttachmentDefinition;
import io.heddle.kubernetes.object.Namespace;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Selector;
import io.heddle.kubernetes.object.TenantNetwork;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.state.Snapshot;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which tenant networks exist, and which namespaces they serve. The objects are inputs of
 * the query engine, which finds what a change affects.
 */
public final class Tenants {
  private final TenantInputs in;
  private final ClusterSettings settings;
  private final DesiredRows desired;
  private final TenantRows rows;

  /** Indexes for selectors. As a query, each namespace would read all networks of the cluster. */
  private final Inventory namespaces = new Inventory();

  private final Map<ObjectId, Selector> selectors = new HashMap<>();

  private final Map<String, NamespaceNetworks> serving = new HashMap<>();
  private final Set<String> changed = new HashSet<>();

  public Tenants(TenantInputs in, ClusterSettings settings, DesiredRows desired, TenantRows rows) {
    this.in = in;
    this.settings = settings;
    this.desired = desired;
    this.rows = rows;
  }

  /** Reads what an earlier leader has stored. Precedes the first {@link #assign}. */
  public void recover(Snapshot snapshot) {
    rows.recover(snapshot)
        .forEach(
            (id, spec) -> {
              in.realised.set(id, Optional.of(spec));
              follow(id);
            });
  }

  public void setNamespace(ObjectId id, Optional<Namespace> namespace) {
    if (namespaces.setNamespace(id.name(), namespace)) {
      in.namespaces.set(id.name(), namespace);
      selectors.forEach(
          (network, selector) ->
              in.selected.set(
                  network,
                  id.name(),
                  namespace.filter(one -> selector.matches(one.labels())).isPresent()));
      in.engine.follow(new Serve(this, id.name()));
    }
  }

  public void setNetwork(ObjectId id, Optional<TenantNetwork> network) {
    in.networks.set(id, network);
    boolean ofCluster = id.namespace().isEmpty();
    if (ofCluster) {
      selectors.compute(id, (key, old) -> network.map(TenantNetwork::namespaces).orElse(null));
    }
    var now =
        network.stream()
            .flatMap(
                one ->
                    ofCluster ? namespaces.namespaces(one.namespaces()) : Stream.of(id.namespace()))
            .collect(Collectors.toSet());
    List.copyOf(Sets.union(now, in.selected.withFirst(id)))
        .forEach(name -> in.selected.set(id, name, now.contains(name)));
    follow(id);
  }

  public void setDefinition(ObjectId id, Optional<AttachmentDefinition> definition) {
    var own = definition.filter(AttachmentDefinition::ofTenant);
    in.configurations.get(id).ifPresent(old -> in.definitions.set(old.name(), id, false));
    in.configurations.set(id, own);
    own.ifPresent(one -> in.definitions.set(one.name(), id, true));
  }

  /** Returns the namespaces that have changed, or have other networks. */
  public Set<String> assign() {
    in.engine.settle();
    var taken = Set.copyOf(changed);
    changed.clear();
    return taken;
  }

  /** Returns a namespace with the labels for its networks. */
  public Optional<Namespace> labelled(String name) {
    return networks(name)
        .namespace()
        .map(one -> one.within(of(name).stream().map(Tenant::name).toList()));
  }

  /** Whether the new pods of a namespace need a primary network. */
  public boolean isIsolated(String namespace) {
    return networks(namespace).isolated();
  }

  /** Returns the primary networks of a namespace, that for new pods first. */
  public List<Tenant> primaries(String namespace) {
    return of(namespace).stream().filter(one -> one.spec.primary()).toList();
  }

  /** Returns the secondary network of a definition, if new pods of the namespace can join it. */
  public Optional<Tenant> secondary(ObjectId definition, String namespace) {
    return networks(namespace).open().stream()
        .filter(one -> !one.spec.primary() && one.id.name().equals(definition.name()))
        .filter(networks(definition.namespace()).open()::contains)
        .findFirst();
  }

  /** Returns the networks for new pods of a namespace, and those of its running pods. */
  List<Tenant> of(String namespace) {
    return networks(namespace).all();
  }

  NamespaceNetworks networks(String namespace) {
    return serving.getOrDefault(namespace, NamespaceNetworks.NONE);
  }

  private void follow(ObjectId id) {
    in.engine.follow(new Realise(this, id));
    in.engine.follow(new Report(this, id));
  }

  private EffectiveNetwork.Answer effective(ObjectId id, Reads reads) {
    return reads.ask(new EffectiveNetwork(in, settings, id));
  }

  /** Gives a network its rows. */
  private record Realise(Tenants all, ObjectId id) implements Rule<EffectiveNetwork.Answer> {
    @Override
    public EffectiveNetwork.Answer answer(Reads reads) {
      return all.effective(id, reads);
    }

    @Override
    public boolean isEmpty(EffectiveNetwork.Answer answer) {
      return answer.equals(EffectiveNetwork.Answer.NONE) && all.in.networks.get(id).isEmpty();
    }

    @Override
    public void apply(EffectiveNetwork.Answer answer) {
      var in = all.in;
      var spec = answer.spec();
      if (spec.isEmpty() || !spec.equals(in.tenants.get(id).map(one -> one.spec))) {
        var tenant = spec.map(one -> new Tenant(id, one));
        boolean successor =
            in.used.withFirst(id).isEmpty()
                && in.realised
                    .get(id)
                    .filter(old -> spec.filter(one -> one.uid().equals(old.uid())).isEmpty())
                    .isPresent();
        all.rows.set(id, tenant, successor);
        in.tenants.set(id, tenant);
        in.realised.set(id, spec);
      }
    }
  }

  /** Chooses the networks of a namespace. */
  private record Serve(Tenants all, String name) implements Rule<NamespaceNetworks> {
    @Override
    public NamespaceNetworks answer(Reads reads) {
      return NamespaceNetworks.of(all.in, name, id -> all.effective(id, reads).open());
    }

    @Override
    public boolean isEmpty(NamespaceNetworks answer) {
      return answer.namespace().isEmpty();
    }

    @Override
    public void apply(NamespaceNetworks answer) {
      all.serving.compute(name, (key, old) -> isEmpty(answer) ? null : answer);
      all.changed.add(name);
    }
  }

  /** Writes the status of a network. */
  private record Report(Tenants all, ObjectId id) implements Rule<Part> {
    @Override
    public Part answer(Reads reads) {
      return NetworkStatus.of(
          all.in, id, all.effective(id, reads), name -> reads.ask(new Serve(all, name)));
    }

    @Override
    public boolean isEmpty(Part part) {
      return part.rows().isEmpty() && part.faults().isEmpty();
    }

    @Override
    public void apply(Part part) {
      all.desired.replace(part);
    }
  }
}
