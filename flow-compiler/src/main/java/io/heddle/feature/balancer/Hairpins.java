package io.heddle.feature.balancer;

import static io.heddle.flow.Action.ctClear;
import static io.heddle.flow.Action.move;

import io.heddle.engine.Reads;
import io.heddle.feature.balancer.Services.Backend;
import io.heddle.feature.balancer.Services.Use;
import io.heddle.flow.Action;
import io.heddle.flow.Field;
import io.heddle.flow.FilterTables.HairpinBands;
import io.heddle.flow.Flow;
import io.heddle.flow.IpAddress;
import io.heddle.flow.IpAddress.Family;
import io.heddle.flow.Match;
import io.heddle.flow.Stage;
import io.heddle.flow.Table;
import io.heddle.plan.Emission;
import io.heddle.plan.Layer;
import io.heddle.topology.Addressing.AddressesOf;
import io.heddle.topology.Topology.Placed;
import io.heddle.topology.Topology.WhereaboutsOf;
import io.heddle.topology.UserspaceDatapath;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Connections of a back end to its own service. The VM would not accept packets from its own
 * address, so they get the address of the service, or hairpin_snat_ip, as their source, and return
 * by the port that they came by.
 *
 * <p>This needs no second translation: the client's port keeps its number, and the client's own
 * connection shows whether a packet is a reply. {@link DatagramHairpins} are the exception.
 */
final class Hairpins {
  private static final int MAC_BITS = 48;

  private Hairpins() {}

  /** Keeps the packet's destination for its way back. */
  static Action keep(Family family) {
    return new Action.Move(family.destination(), 0, Field.HAIRPIN_ADDRESS, 0, family.width());
  }

  /** Restores the destination from before {@link #keep}. */
  static Action restore(Family family) {
    return new Action.Move(Field.HAIRPIN_ADDRESS, 0, family.destination(), 0, family.width());
  }

  /** Sends packets back by the port that they came by. */
  static List<Action> back() {
    return List.of(
        new Action.Move(Field.ETH_SRC, 0, Field.SWAP, 0, MAC_BITS),
        move(Field.ETH_DST, Field.ETH_SRC),
        new Action.Move(Field.SWAP, 0, Field.ETH_DST, 0, MAC_BITS),
        move(Field.INPORT, Field.OUTPORT),
        Action.mayReturn());
  }

  /** Emits the flows of a VM that is a back end of services in its own switch. */
  static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var placed = network.ask(new WhereaboutsOf(uuid)).placed().orElseThrow();
    var sources = network.related(Services.SOURCES_IN, placed.port().logicalSwitch());
    if (sources.isEmpty()) {
      return;
    }
    network.ask(new AddressesOf(uuid)).held().stream()
        .flatMap(held -> held.ips().stream())
        .distinct()
        .forEach(
            ip -> {
              var uses = new LinkedHashSet<Use>();
              for (var source : sources) {
                for (var chassis :
                    List.of(Optional.<UUID>empty(), Optional.of(placed.binding().chassis()))) {
                  uses.addAll(network.related(Services.BACKENDS, new Backend(source, ip, chassis)));
                }
              }
              if (!uses.isEmpty()) {
                boolean userspace = UserspaceDatapath.isUsedBy(placed.binding().chassis(), network);
                emit(placed, ip, uses, userspace, out);
              }
            });
  }

  private static void emit(
      Placed placed, IpAddress ip, Iterable<Use> uses, boolean userspace, Emission.Sink out) {
    var layer = new Layer.Host(placed.binding().chassis());
    var family = ip.family();
    var here =
        ip.in(
            family.source(),
            Match.of(Field.DATAPATH, placed.port().datapath())
                .and(Field.INPORT, placed.port().key()));
    var fromService = new ArrayList<Action>();
    fromService.add(new Action.Move(Field.HAIRPIN_ADDRESS, 0, family.source(), 0, family.width()));
    fromService.addAll(back());
    out.flow(
        layer,
        Flow.of(
                Table.SWITCH_IN_HAIRPIN,
                HairpinBands.TO_ITSELF,
                here.and(family.destination(), ip.bits()),
                fromService)
            .then(Stage.AFTER_LOOKUP));
    // With its own address as the destination, a reply belongs to the connection to the service.
    var look =
        new Action.Ct(
            Action.Zone.In.REGISTER,
            false,
            Optional.of(Table.SWITCH_IN_OWN_REPLY),
            Optional.empty(),
            List.of());
    var replies = new LinkedHashSet<Match>();
    var datagrams = new LinkedHashSet<Flow>();
    for (var use : uses) {
      if (!userspace || !DatagramHairpins.applyTo(use, ip)) {
        replies.add(use.replies(here));
        continue;
      }
      datagrams.addAll(DatagramHairpins.flows(here, ip, use.client()));
      if (use.service().protocol() == 0) {
        replies.add(DatagramHairpins.replies(use.replies(here)));
      }
    }
    datagrams.forEach(flow -> out.flow(layer, flow));
    for (var reply : replies) {
      out.flow(
          layer,
          Flow.of(
              Table.SWITCH_IN_SERVICE_TRACK,
              150,
              reply,
              keep(family),
              move(family.source(), family.destination()),
              ctClear(),
              look));
    }
  }
}
