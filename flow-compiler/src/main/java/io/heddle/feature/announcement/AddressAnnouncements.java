package io.heddle.feature.announcement;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.punt.PacketIns;
import io.heddle.framework.topology.Topology;
import io.heddle.model.gateway.AnnouncedAddresses;
import io.heddle.model.problem.Impact;
import io.heddle.v1.LogicalSwitchPort;
import java.util.List;
import java.util.UUID;

/**
 * Announces the addresses of routers and VMs in physical networks, so that hosts and switches there
 * learn a new place or MAC address at once. The option {@code nat-addresses} of a router's switch
 * port adds the addresses of translations, and {@code disable_garp_rarp} of a switch port or a
 * router ends its announcements.
 */
public final class AddressAnnouncements implements Feature {
  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(
            Domain.rows(
                LogicalSwitchPort.class,
                row -> row.containsOptions(AnnouncedAddresses.NAT_ADDRESSES)),
            AddressAnnouncements::report));
  }

  private static void report(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(LogicalSwitchPort.class, uuid).orElseThrow();
    AnnouncedAddresses.fault(row)
        .filter(any -> network.ask(new Topology.PortOf(uuid)).orElseThrow().ofRouter())
        .ifPresent(
            fault ->
                out.problem(
                    Impact.DEGRADED,
                    "LogicalSwitchPort",
                    row.getName(),
                    "options:"
                        + AnnouncedAddresses.NAT_ADDRESSES
                        + ": "
                        + fault
                        + "; set one of them"));
  }

  @Override
  public List<PacketIns> packetIns() {
    return List.of(
        PacketIns.sent(
            services ->
                new Announcer(
                        services.store(),
                        services.problems(),
                        services.switches(),
                        services.scheduler()::nanos)
                    .start(services.loop("announcements"))));
  }
}
