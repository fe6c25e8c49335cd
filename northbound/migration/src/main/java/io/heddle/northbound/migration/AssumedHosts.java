package io.heddle.northbound.migration;

import com.google.protobuf.Message;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.host.Encryption;
import io.heddle.model.host.Mtu;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.net.BridgeMappings;
import io.heddle.model.schema.RequestedChassis;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.HaChassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The facts that hosts would report, for a check without hosts. */
final class AssumedHosts {
  private AssumedHosts() {}

  /**
   * Stands in for the southbound database: adds a chassis with all physical networks for each name
   * in the rows. Otherwise each gateway would be reported as missing.
   */
  static Snapshot add(Snapshot snapshot) {
    var names = new TreeSet<>(Set.of("host"));
    var networks = new TreeSet<String>();
    rows(snapshot, GatewayChassis.class).forEach(row -> names.add(row.getChassisName()));
    rows(snapshot, HaChassis.class).forEach(row -> names.add(row.getChassisName()));
    rows(snapshot, LogicalRouter.class)
        .forEach(row -> names.add(row.getOptionsOrDefault("chassis", "")));
    for (var port : rows(snapshot, LogicalSwitchPort.class)) {
      names.add(port.getOptionsOrDefault("l2gateway-chassis", ""));
      names.addAll(RequestedChassis.of(port));
      networks.add(port.getOptionsOrDefault("network_name", ""));
    }
    names.remove("");
    networks.remove("");
    var mappings = networks.stream().map(n -> n + ":" + n).collect(Collectors.joining(","));
    int number = 0;
    for (var name : names) {
      var chassis = Chassis.newBuilder().setName(name).putOtherConfig(BridgeMappings.KEY, mappings);
      var encap =
          Encap.newBuilder()
              .setChassis(name)
              .setType("geneve")
              .setIp("2001:db8::%x".formatted(++number));
      var rows = Edit.observation(Edit.put(chassis.build()), Edit.put(encap.build()));
      snapshot = StateMachine.apply(snapshot, rows).snapshot();
    }
    return snapshot;
  }

  /**
   * Adds the facts that OVN's databases lack, such that they cause no problem: for each chassis the
   * patch ports to its physical networks, its certificate for IPsec, and the MTU of its underlay.
   */
  static Snapshot connect(Snapshot snapshot) {
    var ports = ProviderPort.all(snapshot.valid());
    for (var chassis : snapshot.rows(Chassis.class).values()) {
      var mappings = chassis.as(Chassis.class).getOtherConfigOrDefault(BridgeMappings.KEY, "");
      var networks = BridgeMappings.parse(mappings);
      var facts = new ArrayList<Operation>();
      for (var port : ports) {
        if (port.isFor(chassis) && networks.bridge(port.network()).isPresent()) {
          var binding =
              PortBinding.newBuilder()
                  .setLogicalPort(port.name())
                  .setChassis(chassis.uuid().toString())
                  .setInterface("patch-" + facts.size())
                  .setOfport(facts.size() + 1);
          facts.add(Edit.put(binding.build()));
        }
      }
      for (var uuid : snapshot.index(Encap.class, "chassis", chassis.uuid().toString())) {
        var wide =
            snapshot.get(Encap.class, uuid).orElseThrow().toBuilder()
                .putOptions(Mtu.OPTION, "" + Mtu.LARGEST);
        facts.add(Edit.update(uuid, wide.build(), "options"));
      }
      var certified =
          chassis.as(Chassis.class).toBuilder().putOtherConfig(Encryption.CERTIFICATE, "true");
      facts.add(Edit.update(chassis.uuid(), certified.build(), "other_config"));
      snapshot = StateMachine.apply(snapshot, Edit.observation(facts)).snapshot();
    }
    return snapshot;
  }

  private static <T extends Message> List<T> rows(Snapshot snapshot, Class<T> type) {
    return snapshot.valid().values(type).toList();
  }
}
