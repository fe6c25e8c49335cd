package io.heddle.feature.balancer;

import io.heddle.engine.Reads;
import io.heddle.feature.balancer.Services.Frontend;
import io.heddle.feature.balancer.Services.KeyOf;
import io.heddle.feature.balancer.Services.Offer;
import io.heddle.feature.balancer.Services.Source;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ConnectionState;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.StatefulActions.BackendUse;
import io.heddle.framework.pipeline.MovingConnections;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Endpoint;
import io.heddle.framework.topology.Routing.RouterOf;
import io.heddle.framework.topology.Topology.DatapathKey;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A service in one place, as flows identify it.
 *
 * @param balancing whether switches or routers balance its connections
 * @param layer the layer of its flows
 * @param priority the priority of its flows, as that of its {@link Offer}
 * @param packets the packets that clients there send to it
 * @param key identifies the place in {@link Field#SERVICE}
 * @param overlaps whether another service may be for the same packets, with a lower priority
 */
record Service(
    Frontend frontend,
    Balancing balancing,
    Layer layer,
    int priority,
    Match packets,
    int key,
    boolean overlaps) {
  private static final Bits KEY = Bits.ones(Action.Select.WIDTH).not().and(Field.SERVICE.all());

  /** Above the keys of all sources. */
  private static final long WITHOUT_PORT = 1L << 31;

  private static final Bits NEW =
      Bits.of(ConnectionState.TRACKED.bit() | ConnectionState.NEW.bit());

  static Service of(Offer offer, Balancing balancing, Reads network) {
    var frontend = offer.frontend();
    int key = network.ask(new KeyOf(offer.source()));
    var packets = frontend.in(here(offer.source(), network));
    boolean overlaps =
        offer.chassis().isPresent() || (frontend.protocol() != 0 && general(offer, network));
    var layer =
        offer
            .chassis()
            .<Layer>map(Layer.Host::new)
            .orElseGet(() -> balancing.layer(offer.source()));
    return new Service(frontend, balancing, layer, offer.priority(), packets, key, overlaps);
  }

  /** Whether there is a service for all packets to the address of another one. */
  static boolean general(Offer offer, Reads network) {
    var all = new Frontend(new Endpoint(offer.frontend().endpoint().ip(), 0), 0);
    return Stream.of(offer.chassis(), Optional.<UUID>empty())
        .map(chassis -> new Offer(offer.source(), all, chassis))
        .anyMatch(other -> !network.related(Services.OFFERS, other).isEmpty());
  }

  /** Packets in the switch or router that has the source; all packets for those of a group. */
  static Match here(Source source, Reads network) {
    if (source instanceof Source.Own own) {
      return Match.of(Field.DATAPATH, network.ask(new DatapathKey(own.logicalSwitch())));
    } else if (source instanceof Source.OfRouter own) {
      return Match.of(Field.DATAPATH, network.ask(new RouterOf(own.router())).datapath());
    }
    return Match.ALL;
  }

  /**
   * Matches the look-ups that find the service. One for all packets to its address is found only if
   * no other service has the packet's port, whatever source that has.
   */
  List<Match> sought() {
    if (frontend.isAtSet()) {
      return List.of(SetServices.sought(frontend, key, packets));
    } else if (frontend.protocol() != 0) {
      return List.of(packets.and(Field.SERVICE_SOURCE, key));
    }
    var last = packets.and(Field.SERVICE_SOURCE, withoutPort(key));
    return List.of(last.and(Field.SERVICE, 0), last.and(Field.SERVICE, Choice.DIRECT));
  }

  /** The number by which look-ups find services without ports of a source with this key. */
  static long withoutPort(int key) {
    return WITHOUT_PORT | key;
  }

  /** The value of {@link Field#SERVICE} for a number of back ends, or for one of them. */
  long number(int backend) {
    return (long) place() << Action.Select.WIDTH | backend;
  }

  private int place() {
    return frontend.isAtSet() ? SetServices.key(frontend, key) : key;
  }

  /** Declares a back end whose connections end when it is removed. */
  Action use(Endpoint backend) {
    return use(backend, frontend.protocol());
  }

  /** Declares a back end that gets new connections. */
  Stream<Action> uses(Endpoint backend, ServiceOptions options) {
    var moving = endless().filter(any -> options.moves());
    var all = Stream.of(frontend.protocol()).filter(any -> options.flushes());
    return Stream.concat(all, moving).distinct().map(protocol -> use(backend, protocol));
  }

  private Stream<Integer> endless() {
    return MovingConnections.PROTOCOLS.stream()
        .filter(protocol -> frontend.protocol() == 0 || frontend.protocol() == protocol);
  }

  private Action use(Endpoint backend, int protocol) {
    var service = frontend.endpoint();
    int port = backend.port() == 0 ? service.port() : backend.port();
    return new BackendUse(datapath(), protocol, service.ip(), service.port(), backend.ip(), port);
  }

  /**
   * Declares the service, so that clients that already send to its address get a back end. For a
   * set, that would end the connections to the port at all other addresses too.
   */
  List<BackendUse> declarations() {
    var own = frontend.endpoint();
    return endless()
        .filter(_ -> !frontend.isAtSet())
        .map(protocol -> BackendUse.ofService(datapath(), protocol, own.ip(), own.port()))
        .toList();
  }

  private int datapath() {
    return packets.get(Field.DATAPATH).map(in -> (int) in.value().low()).orElse(-key);
  }

  /** Matches packets for which a back end was chosen. */
  Match chosen(int backend) {
    return packets.and(Field.SERVICE, number(backend));
  }

  /** Matches packets whatever back end was chosen for them. */
  Match chosen() {
    return ofSource(place(), packets);
  }

  /** Restricts a match to packets for the services of a source with this key. */
  static Match ofSource(int key, Match packets) {
    return packets.and(Field.SERVICE, Bits.of((long) key << Action.Select.WIDTH), KEY);
  }

  /** Matches new connections with this number of back ends to choose from. */
  Match begins(int backends) {
    return begins(chosen(backends));
  }

  /** Restricts a match to packets that begin a connection. */
  static Match begins(Match packets) {
    return packets.and(Field.CT_STATE, NEW, NEW);
  }
}
