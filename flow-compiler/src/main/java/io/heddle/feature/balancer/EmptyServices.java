package io.heddle.feature.balancer;

import io.heddle.engine.Reads;
import io.heddle.feature.balancer.Services.Source;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Limit;
import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.packet.Packet;
import io.heddle.framework.pipeline.ProtocolLimit;
import io.heddle.framework.pipeline.ProtocolLimit.Protocol;
import io.heddle.framework.punt.Injector;
import io.heddle.framework.punt.PacketInHandler;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.framework.rule.Templates;
import io.heddle.framework.topology.Endpoint;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.ControllerEvent;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports services without back ends that clients try to reach, so that clients of OVN_Southbound
 * can start one. Each service has at most one report; they delete it when they have handled it.
 */
final class EmptyServices implements PacketInHandler {
  private static final Logger LOG = LoggerFactory.getLogger(EmptyServices.class);

  /** The number of subjects of packet-ins, which have nine digits. */
  private static final int SUBJECTS = 999_999_999;

  private static final List<Field> PORTS = List.of(Field.TCP_DST, Field.UDP_DST, Field.SCTP_DST);

  private final Store store;

  /** Load balancers and services whose reports are being written. */
  private final Set<String> underway = new HashSet<>();

  EmptyServices(Store store) {
    this.store = store.valid();
  }

  /**
   * Sends the packet to the controller.
   *
   * @param limit the limit of the switch; if it has none, each load balancer has one of its own
   */
  static Action report(UUID loadBalancer, Optional<Limit> limit) {
    int subject = subject(loadBalancer);
    var own = Meter.EMPTY_SERVICES.limit(Meter.share(0, subject));
    return new Action.Punt(Punt.EMPTY_SERVICE, limit.orElse(own), subject);
  }

  /**
   * The limit of the switch or router that has a service. For the services of a load balancer group
   * it is that of the first one that has the group and a limit, since these share flows.
   */
  static Optional<Limit> limit(Balancing balancing, Source source, Reads network) {
    return users(balancing, source, network).stream()
        .sorted()
        .flatMap(uuid -> new ProtocolLimit(uuid, Protocol.EVENT_ELB).limit(network).stream())
        .findFirst();
  }

  private static Set<UUID> users(Balancing balancing, Source source, Reads network) {
    if (source instanceof Source.Own own) {
      return Set.of(own.logicalSwitch());
    } else if (source instanceof Source.OfRouter own) {
      return Set.of(own.router());
    }
    var kind = balancing == Balancing.SWITCH ? LogicalSwitch.class : LogicalRouter.class;
    return network.index(kind, "load_balancer_group", ((Source.Group) source).group().toString());
  }

  private static int subject(UUID loadBalancer) {
    return 1 + Math.floorMod(loadBalancer.hashCode(), SUBJECTS);
  }

  @Override
  public void punted(UUID chassis, PuntedPacket packet, Injector back) {
    var snapshot = store.snapshot();
    balancers(packet.register(Field.DATAPATH).low(), snapshot)
        .filter(uuid -> subject(uuid) == packet.why().subject())
        .flatMap(uuid -> event(uuid, packet.packet(), snapshot).stream())
        .findFirst()
        .ifPresent(event -> report(event.setChassis(chassis.toString()).build(), snapshot));
  }

  /** The load balancers of a switch or router. Its hosts cannot report those of others. */
  private static Stream<UUID> balancers(long datapath, Snapshot snapshot) {
    return Stream.of(LogicalSwitch.class, LogicalRouter.class)
        .flatMap(type -> snapshot.streamRows(type, "tunnel_key", "" + datapath))
        .flatMap(
            user ->
                Stream.concat(
                    Stream.of(user),
                    references(user, "load_balancer_group")
                        .flatMap(group -> snapshot.row(LoadBalancerGroup.class, group).stream())))
        .flatMap(row -> references(row, "load_balancer"));
  }

  private static Stream<UUID> references(Row row, String column) {
    return row.kind().column(column).texts(row.value()).stream().map(UUID::fromString);
  }

  /** The report about the packet's service, if this load balancer has it. */
  private static Optional<ControllerEvent.Builder> event(
      UUID loadBalancer, Packet packet, Snapshot snapshot) {
    var row = snapshot.get(LoadBalancer.class, loadBalancer).orElseThrow();
    return service(row, packet)
        .map(
            service ->
                ControllerEvent.newBuilder()
                    .setLoadBalancer(loadBalancer.toString())
                    .setVip(service.toString())
                    .setProtocol(row.hasProtocol() ? row.getProtocol() : "tcp")
                    .setSeqNum(snapshot.revision()));
  }

  private static Optional<Endpoint> service(LoadBalancer row, Packet packet) {
    int port =
        PORTS.stream().flatMap(field -> packet.get(field).stream()).findFirst().stream()
            .mapToInt(bits -> (int) bits.low())
            .sum();
    var to = packet.address(Family::destination).map(ip -> new Endpoint(ip, port));
    // The addresses of templates are variables.
    return Templates.is(row) ? to : to.flatMap(exact -> service(row, exact));
  }

  private static Optional<Endpoint> service(LoadBalancer row, Endpoint to) {
    return row.getVipsMap().keySet().stream()
        .flatMap(vip -> Endpoint.parse(vip).stream())
        .filter(service -> service.equals(to) || service.equals(new Endpoint(to.ip(), 0)))
        .max(Comparator.comparingInt(Endpoint::port));
  }

  private void report(ControllerEvent event, Snapshot snapshot) {
    var key = event.getLoadBalancer() + "," + event.getVip();
    if (!snapshot.index(ControllerEvent.class, "load_balancer,vip", key).isEmpty() || !begin(key)) {
      return;
    }
    BackgroundTasks.whenComplete(
        store.commit(Edit.observation(Edit.put(event))),
        (outcome, fault) -> {
          end(key);
          if (outcome instanceof Outcome.Refused refused) {
            // Another member has reported it, or the load balancer is gone.
            LOG.debug("{} was not reported: {}", event.getVip(), refused);
          }
        });
  }

  private synchronized boolean begin(String key) {
    return underway.add(key);
  }

  private synchronized void end(String key) {
    underway.remove(key);
  }
}
