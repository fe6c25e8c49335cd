package io.heddle.northbound.migration.follower;

import io.heddle.model.gateway.GatewayChoice;
import io.heddle.model.gateway.ServedMachines;
import io.heddle.model.host.PortClaims;
import io.heddle.model.host.VirtualPort;
import io.heddle.model.relation.Datum;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.ovsdb.client.DatabaseRow;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Claims and releases ports in OVN's southbound database for Heddle's hosts, as ovn-controller
 * would (ovn-sb(5), Port_Binding).
 */
final class OwnBindings extends PortStep {
  private static final String CHASSIS = "chassis";
  private static final String ADDITIONAL = "additional_chassis";

  OwnBindings(OvnNetwork network) {
    super(network);
  }

  @Override
  public void heddleChanged(Snapshot after, Change change) {
    super.heddleChanged(after, change);
    for (var uuid : ServedMachines.affected(after, change)) {
      after.row(LogicalSwitchPort.class, uuid).ifPresent(port -> mark(port.name()));
    }
    for (var uuid : GatewayChoice.affected(after, change)) {
      after.row(LogicalRouterPort.class, uuid).ifPresent(this::markGateway);
    }
  }

  /** Since OVN 24.09, the port at the other end may have an instance on the gateway too. */
  private void markGateway(Row port) {
    mark(OvnNetwork.REDIRECT + port.name());
    network
        .binding(port.name())
        .ifPresent(b -> mark(OvnNetwork.REDIRECT + b.entry("options", "peer")));
  }

  @Override
  void compare(Round round, String name) {
    var found = network.binding(name);
    if (found.isEmpty()) {
      return;
    }
    var binding = found.get();
    switch (binding.text("type")) {
      case "", VirtualPort.TYPE ->
          round.port(name).ifPresent(port -> compareVm(round, binding, port));
      case "l3gateway", "l2gateway" ->
          claim(round, binding, binding.entry("options", binding.text("type") + "-chassis"), true);
      case ServedMachines.TYPE ->
          round
              .port(name)
              .filter(LogicalSwitchPort::hasHaChassisGroup)
              .map(port -> GatewayChoice.ofGroup(port.getHaChassisGroup(), round.snapshot()))
              .ifPresentOrElse(
                  choice -> compareGateway(round, binding, choice),
                  () -> claim(round, binding, "", true));
      case "chassisredirect" ->
          routerPort(round, binding.entry("options", "distributed-port"))
              .map(r -> GatewayChoice.of(r.uuid(), r.as(LogicalRouterPort.class), round.snapshot()))
              .ifPresent(choice -> compareGateway(round, binding, choice));
      default -> {
        // No chassis claims the other types.
      }
    }
  }

  private static Optional<Row> routerPort(Round round, String end) {
    var name = round.port(end).map(port -> port.getOptionsOrDefault("router-port", "")).orElse(end);
    return round.find(LogicalRouterPort.class, "name", name);
  }

  /**
   * A less preferred gateway of OVN releases the port by itself when it reaches the preferred one.
   * While it does not, it would only claim the port again.
   */
  private void compareGateway(Round round, DatabaseRow binding, GatewayChoice choice) {
    var active = choice.active(round.snapshot()).map(round::host).orElse("");
    var holder = holder(binding);
    boolean waits =
        round.isOfOvn(holder)
            && choice.candidates().indexOf(holder) > choice.candidates().indexOf(active);
    if (!waits) {
      claim(round, binding, active, true);
    }
  }

  private void compareVm(Round round, DatabaseRow binding, LogicalSwitchPort port) {
    boolean virtual = VirtualPort.is(port);
    if (virtual && !binding.text("virtual_parent").equals(port.getVirtualParent())) {
      return;
    }
    var locations = virtual ? List.<Row>of() : PortClaims.locations(port, round.snapshot());
    var main = round.holder(port.getName()).orElse("");
    if (!virtual && PortClaims.requested(port).chassis().size() > 1) {
      var first = binding.reference("requested_chassis").flatMap(network::chassisName).orElse("");
      main = locations.stream().map(round::host).anyMatch(first::equals) ? first : "";
    }
    claim(round, binding, main, virtual || port.getUp());
    var mainHost = main;
    claimAdditionally(
        round,
        binding,
        locations.stream()
            .filter(
                claim -> round.isOfHeddle(round.host(claim)) && !round.host(claim).equals(mainHost))
            .toList());
  }

  private String holder(DatabaseRow binding) {
    return binding.reference(CHASSIS).flatMap(network::chassisName).orElse("");
  }

  private Optional<UUID> chassis(String host) {
    return network.southbound().find(OvnNetwork.CHASSIS, host).map(DatabaseRow::uuid);
  }

  /**
   * Claims the port if Heddle serves the host, and otherwise releases it from Heddle's hosts. A
   * port that keeps its chassis stays up, also while Heddle takes over that host.
   */
  private void claim(Round round, DatabaseRow binding, String host, boolean up) {
    var wanted = chassis(host).filter(uuid -> round.isOfHeddle(host));
    if (wanted.isEmpty() && !round.isOfHeddle(holder(binding))) {
      return;
    }
    var values = new HashMap<String, Datum>();
    values.put(CHASSIS, Values.rows(wanted.stream().toList()));
    boolean stays = wanted.equals(binding.reference(CHASSIS));
    // As in OVN, a VM that has moved is not down meanwhile.
    boolean wasUp = binding.isTrue("up") && (stays || !binding.get(ADDITIONAL).isEmpty());
    values.put("up", Values.truth(wanted.isPresent() && (up || wasUp)));
    if (!stays) {
      values.put("encap", Datum.Ids.EMPTY);
    }
    round.update(binding, values, CHASSIS);
  }

  private void claimAdditionally(Round round, DatabaseRow binding, List<Row> claims) {
    var chassis = new HashSet<>(binding.references(ADDITIONAL));
    chassis.removeIf(uuid -> network.chassisName(uuid).filter(round::isOfHeddle).isPresent());
    var before = RemoteBindings.activated(binding);
    var activated = new ArrayList<>(before);
    activated.removeIf(round::isOfHeddle);
    for (var claim : claims) {
      chassis(round.host(claim)).ifPresent(chassis::add);
      if (claim.as(PortBinding.class).getArrival() != 0) {
        activated.add(round.host(claim));
      }
    }
    round.update(binding, Map.of(ADDITIONAL, Values.rows(chassis)), ADDITIONAL);
    if (!Set.copyOf(activated).equals(Set.copyOf(before))) {
      var options = new HashMap<>(binding.map("options"));
      options.put(RemoteBindings.ACTIVATED, String.join(",", activated));
      options.remove(RemoteBindings.ACTIVATED, "");
      round.update(binding, Map.of("options", Values.pairs(options)), "options");
    }
  }
}
