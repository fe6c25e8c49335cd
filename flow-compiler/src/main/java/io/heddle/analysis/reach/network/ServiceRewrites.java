package io.heddle.analysis.reach.network;

import io.heddle.analysis.reach.network.FirstMatch.Entry;
import io.heddle.analysis.reach.network.Rewrites.Rewrite;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.feature.balancer.ServiceRow;
import io.heddle.feature.balancer.Services.Frontend;
import io.heddle.feature.balancer.SetServices;
import io.heddle.framework.budget.Budget;
import io.heddle.framework.flow.Family;
import io.heddle.framework.rule.Templates;
import io.heddle.framework.topology.Endpoint;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import io.heddle.v1.ChassisTemplateVar;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LoadBalancerHealthCheck;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The services of a switch or router. Those that have only the same groups share them.
 *
 * @param owner the switch or router, if it has load balancers of its own
 */
public record ServiceRewrites(Optional<RowIdentity> owner, List<String> groups)
    implements Query<Rewrites> {
  /** Above the priorities of all NAT rules. */
  private static final int PRIORITY = 100_000;

  /**
   * One service.
   *
   * @param everywhere whether all hosts have it
   */
  record Service(Frontend frontend, Rewrite rewrite, boolean everywhere) {}

  static ServiceRewrites of(Row row) {
    var own =
        Optional.of(new RowIdentity(row.kind(), row.uuid())).filter(any -> !own(row).isEmpty());
    return new ServiceRewrites(
        own,
        List.copyOf(new TreeSet<>(row.kind().column("load_balancer_group").texts(row.value()))));
  }

  private static List<String> own(Row row) {
    return row.value() instanceof LogicalSwitch logicalSwitch
        ? logicalSwitch.getLoadBalancerList()
        : row.as(LogicalRouter.class).getLoadBalancerList();
  }

  List<UUID> loadBalancers(Reads network) {
    var all = new TreeSet<String>();
    owner.flatMap(id -> network.row(id.kind(), id.uuid())).ifPresent(row -> all.addAll(own(row)));
    groups.forEach(
        group -> all.addAll(network.require(LoadBalancerGroup.class, group).getLoadBalancerList()));
    return all.stream().map(UUID::fromString).filter(one -> Budget.admits(one, network)).toList();
  }

  @Override
  public Rewrites answer(Reads network) {
    return Rewrites.of(HeaderField.DESTINATION, entries(network), Packets.space(network));
  }

  List<Entry<Optional<Rewrite>>> entries(Reads network) {
    return loadBalancers(network).stream()
        .flatMap(uuid -> network.ask(new EntriesOf(uuid)).stream())
        .toList();
  }

  /** Whether there are any. The answer seldom changes when services do. */
  record Exist(ServiceRewrites services) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return !network.ask(services).isEmpty();
    }
  }

  /** The packets that have one back end as both source and destination. */
  record Hairpins(ServiceRewrites services) implements Query<PacketSet> {
    @Override
    public PacketSet answer(Reads network) {
      var space = Packets.space(network);
      return space.union(
          services.entries(network).stream()
              .flatMap(entry -> entry.outcome().orElseThrow().targets().stream())
              .map(Endpoint::ip)
              .distinct()
              .map(
                  ip ->
                      space
                          .address(HeaderField.SOURCE, ip)
                          .and(space.address(HeaderField.DESTINATION, ip)))
              .toList());
    }
  }

  /** The packets to the addresses of a set, which many services share. */
  private record ToSet(String set) implements Query<PacketSet> {
    @Override
    public PacketSet answer(Reads network) {
      return Packets.space(network)
          .addresses(HeaderField.DESTINATION, network.ask(new SetServices.AddressesOf(set)));
    }
  }

  private record EntriesOf(UUID loadBalancer) implements Query<List<Entry<Optional<Rewrite>>>> {
    @Override
    public List<Entry<Optional<Rewrite>>> answer(Reads network) {
      var space = Packets.space(network);
      var entries = new ArrayList<Entry<Optional<Rewrite>>>();
      for (var service : network.ask(new ServicesOf(loadBalancer))) {
        var frontend = service.frontend();
        var ip = frontend.endpoint().ip();
        var packets =
            frontend.isAtSet()
                ? network.ask(new ToSet(frontend.set())).and(space.of(Family.of(ip)))
                : space.address(HeaderField.DESTINATION, ip);
        if (frontend.protocol() != 0) {
          packets =
              packets
                  .and(space.number(HeaderField.PROTOCOL, frontend.protocol()))
                  .and(space.number(HeaderField.DESTINATION_PORT, frontend.endpoint().port()));
        }
        // Routers ignore the services at address sets.
        entries.add(
            new Entry<>(
                PRIORITY + (frontend.protocol() == 0 ? 0 : frontend.isAtSet() ? 1 : 2),
                service.everywhere() && !frontend.isAtSet()
                    ? Estimate.exactly(packets)
                    : Estimate.atMost(packets),
                Optional.of(service.rewrite()),
                service.rewrite().row()));
      }
      return entries;
    }
  }

  /** The services of a load balancer. A template has those of all hosts. */
  record ServicesOf(UUID loadBalancer) implements Query<List<Service>> {
    @Override
    public List<Service> answer(Reads network) {
      var row = network.get(LoadBalancer.class, loadBalancer).orElseThrow();
      var id = Cause.row(LoadBalancer.class, loadBalancer);
      boolean template = Templates.is(row);
      boolean local = isTrue(row, "distributed");
      boolean exact =
          !template
              && !local
              && !isTrue(row, "use_stateless_nat")
              && network
                  .index(LoadBalancerHealthCheck.class, "load_balancers", loadBalancer.toString())
                  .isEmpty();
      var services = new LinkedHashSet<Service>();
      for (var vips : template ? expanded(row, network) : List.of(row.getVipsMap())) {
        ServiceRow.services(row, vips, new ArrayList<>())
            .forEach(
                (frontend, backends) ->
                    services.add(
                        new Service(
                            frontend,
                            new Rewrite(id, Rewrites.Origin.SERVICE, backends, exact, false),
                            !template && !local)));
      }
      return List.copyOf(services);
    }

    private static List<Map<String, String>> expanded(LoadBalancer row, Reads network) {
      var variables =
          new TreeSet<>(network.all(ChassisTemplateVar.class))
              .stream()
                  .map(
                      uuid ->
                          network
                              .get(ChassisTemplateVar.class, uuid)
                              .orElseThrow()
                              .getVariablesMap());
      return Stream.concat(Stream.of(Map.<String, String>of()), variables)
          .map(values -> Templates.vips(row, Optional.of(values), new ArrayList<>()))
          .toList();
    }
  }

  static boolean isTrue(LoadBalancer row, String option) {
    return row.getOptionsOrDefault(option, "").equalsIgnoreCase("true");
  }
}
