package io.heddle.northbound.migration.follower;

import io.heddle.model.host.ServiceMonitors;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.store.Edit;
import io.heddle.northbound.ovsdb.client.DatabaseRow;
import io.heddle.v1.Bfd;
import io.heddle.v1.LoadBalancerHealthCheck;
import io.heddle.v1.ServiceMonitor;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Exchanges the results of health checks and the states of BFD sessions. The controller of the host
 * that has the port sends the probes, and the other one gets its result.
 */
final class ProbeResults extends WholeStep {
  private static final String STATUS = "status";
  private static final String PORT = "logical_port";

  private final OvnNetwork network;

  ProbeResults(OvnNetwork network) {
    super(
        Set.of(OvnNetwork.SERVICE_MONITOR, OvnNetwork.BFD, OvnNetwork.PORT),
        Set.of(ServiceMonitor.class, Bfd.class, LoadBalancerHealthCheck.class));
    this.network = network;
  }

  @Override
  void compareAll(Round round) {
    network.southbound().rows(OvnNetwork.SERVICE_MONITOR).forEach(row -> compareCheck(round, row));
    network.southbound().rows(OvnNetwork.BFD).forEach(row -> compareSession(round, row));
  }

  private void compareCheck(Round round, DatabaseRow original) {
    var ip = AddressText.address(original.text("ip")).map(Address::toString);
    var protocol = original.text("protocol").isEmpty() ? "tcp" : original.text("protocol");
    var key =
        String.join(
            ",",
            original.text(PORT),
            ip.orElse(""),
            "" + original.number("port").orElse(0),
            protocol);
    var uuid = ServiceMonitors.uuid(key);
    var own = round.snapshot().get(ServiceMonitor.class, uuid);
    var status = own.map(ServiceMonitor::getStatus).orElse("");
    var host = host(original.text(PORT));
    if (round.isOfHeddle(host) && !status.isEmpty()) {
      round.update(original, Map.of(STATUS, Values.text(status)));
    } else if (round.isOfOvn(host) && ip.isPresent() && !status.equals(original.text(STATUS))) {
      var result =
          ServiceMonitor.newBuilder()
              .setLogicalPort(original.text(PORT))
              .setIp(ip.get())
              .setPort((int) original.number("port").orElse(0))
              .setProtocol(protocol)
              .setChassisName(host);
      original.get(STATUS).only().ifPresent(set -> result.setStatus(original.text(STATUS)));
      round.edit(Edit.put(uuid, result.build()));
    }
  }

  /** Each side decides by itself whether a route needs the session. */
  private void compareSession(Round round, DatabaseRow original) {
    var port = original.text(PORT);
    var own = round.find(Bfd.class, "logical_port,dst_ip", port + "," + original.text("dst_ip"));
    var heddle = own.map(row -> row.as(Bfd.class).getStatus()).orElse("");
    var ovn = original.text(STATUS);
    if (own.isEmpty() || heddle.equals(ovn) || List.of(heddle, ovn).contains("admin_down")) {
      return;
    }
    var gateway = network.binding(OvnNetwork.REDIRECT + port).isPresent();
    var host = host(gateway ? OvnNetwork.REDIRECT + port : port);
    if (round.isOfHeddle(host) && !heddle.isEmpty()) {
      round.update(original, Map.of(STATUS, Values.text(heddle)), STATUS);
    } else if (round.isOfOvn(host)) {
      round.edit(Edit.update(own.get().uuid(), Bfd.newBuilder().setStatus(ovn).build(), STATUS));
    }
  }

  private String host(String port) {
    return network
        .binding(port)
        .flatMap(binding -> binding.reference("chassis"))
        .flatMap(network::chassisName)
        .orElse("");
  }
}
