package io.heddle.kubernetes.tenant;

import io.heddle.engine.InputEngine.Rule;
import io.heddle.engine.Reads;
import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.tenant.GatewayNodes.Placement;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.LogicalRouterPort;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Gives each primary network its link addresses and gateways. A network keeps those of its stored
 * rows, or else those of its status, as after the loss of the store.
 */
final class Placements {
  private final TenantInputs in;
  private final LinkAddresses links;
  private final Consumer<ObjectId> moved;

  /** The placements of an earlier leader, until the first {@link #settle}. */
  private final Map<ObjectId, Placement> stored = new HashMap<>();

  private final Set<ObjectId> placed = new HashSet<>();
  private final Map<ObjectId, Tenant> waiting = new LinkedHashMap<>();

  /**
   * @param moved is called for the networks with another placement
   */
  Placements(TenantInputs in, List<Prefix> links, Consumer<ObjectId> moved) {
    this.in = in;
    this.links = new LinkAddresses(links);
    this.moved = moved;
  }

  boolean exist() {
    return !placed.isEmpty() || !waiting.isEmpty();
  }

  int capacity() {
    return links.capacity();
  }

  void recover(ObjectId id, Snapshot snapshot) {
    var uuid = Names.uuid(TenantEgress.port(id));
    snapshot
        .get(LogicalRouterPort.class, uuid)
        .map(port -> (int) PortAddresses.macBits(port.getMac()))
        .ifPresent(
            number -> {
              links.avoid(number);
              stored.put(id, stored(number, uuid, snapshot));
            });
  }

  /**
   * @param successor whether the network shares only its name with the former one
   */
  void set(ObjectId id, Optional<Tenant> primary, boolean successor) {
    waiting.remove(id);
    if (primary.isEmpty() || successor) {
      stored.remove(id);
      placed.remove(id);
      in.placements.get(id).ifPresent(old -> links.release(old.number()));
      in.placements.set(id, Optional.empty());
    }
    primary.filter(any -> !placed.contains(id)).ifPresent(tenant -> waiting.put(id, tenant));
  }

  /** Places the new networks, and returns those that have got their link addresses. */
  Set<ObjectId> settle() {
    var before = Set.copyOf(waiting.keySet());
    var gateways = new TreeSet<>(in.gateways.get(TenantInputs.Only.KEY).orElse(List.of()));
    List<Function<Tenant, Optional<Placement>>> sources =
        List.of(
            tenant -> Optional.ofNullable(stored.get(tenant.id)).filter(this::take),
            tenant -> recorded(tenant).filter(this::take),
            this::allocate);
    for (var source : sources) {
      for (var tenant : List.copyOf(waiting.values())) {
        source.apply(tenant).ifPresent(placement -> place(tenant.id, placement, gateways));
      }
    }
    stored.clear();
    in.gateways.set(
        TenantInputs.Only.KEY, Optional.of(List.copyOf(gateways)).filter(any -> exist()));
    return Set.copyOf(before.stream().filter(placed::contains).toList());
  }

  private void place(ObjectId id, Placement placement, Set<String> gateways) {
    waiting.remove(id);
    placed.add(id);
    gateways.addAll(placement.gateways());
    in.placements.set(id, Optional.of(placement));
    in.engine.follow(new Place(this, id));
    moved.accept(id);
  }

  private boolean take(Placement former) {
    return links.take(former.number());
  }

  private Placement stored(int number, UUID port, Snapshot snapshot) {
    var rows =
        snapshot
            .streamRows(GatewayChassis.class, "router_ports", port.toString())
            .map(row -> row.as(GatewayChassis.class))
            .sorted(Comparator.comparingInt(row -> -row.getPriority()))
            .toList();
    return new Placement(
        number,
        links.addresses(number),
        rows.stream().map(GatewayChassis::getChassisName).toList(),
        rows.stream().findFirst().map(row -> row.getExternalIdsMap().get(GatewayNodes.LABEL)));
  }

  private Optional<Placement> recorded(Tenant tenant) {
    return in.networks
        .get(tenant.id)
        .flatMap(NetworkConditions::placement)
        .flatMap(one -> links.number(one.link()).map(number -> at(number, one.gateways())));
  }

  private Optional<Placement> allocate(Tenant tenant) {
    return links.allocate(tenant.spec.uid()).stream()
        .mapToObj(number -> at(number, List.of()))
        .findFirst();
  }

  private Placement at(int number, List<String> gateways) {
    return new Placement(number, links.addresses(number), gateways, Optional.empty());
  }

  /** Follows the gateways. */
  private record Place(Placements all, ObjectId id) implements Rule<Optional<Placement>> {
    @Override
    public Optional<Placement> answer(Reads reads) {
      return all.in
          .placements
          .get(id)
          .map(former -> former.among(reads.ask(new GatewayNodes(all.in)), TenantEgress.port(id)));
    }

    @Override
    public boolean isEmpty(Optional<Placement> placement) {
      return placement.isEmpty();
    }

    @Override
    public void apply(Optional<Placement> placement) {
      all.in.placements.set(id, placement);
      all.moved.accept(id);
    }
  }
}
