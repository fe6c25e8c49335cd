package io.heddle.feature.balancer;

import static io.heddle.framework.flow.Action.load;
import static io.heddle.framework.flow.Action.resubmit;

import com.google.common.hash.Hashing;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.DropCause;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.GroupActions.Multipath.Hash;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Endpoint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.UUID;

/**
 * The choice of a back end for new connections. Services with equally many back ends share the flow
 * that chooses, unless their options require another one.
 */
final class Choice {
  /** In place of the number of back ends, for services without any: their packets are dropped. */
  static final int NONE = (1 << Action.Select.WIDTH) - 1;

  /** The same for services whose clients then get an answer. */
  static final int REJECTING = NONE - 1;

  /** In place of a service, for packets that clients send to a back end itself. */
  static final int DIRECT = REJECTING - 1;

  /** The same for packets that may be replies of a back end to itself. */
  static final int TO_ITSELF = DIRECT - 1;

  private static final Bits NUMBER = Bits.ones(Action.Select.WIDTH);

  private static final int SHARED = 50;
  private static final int DATAGRAMS = 55;

  /** The lowest priority of flows for a single service, which are in the order of services. */
  private static final int OWN = 60;

  private static final int ORDER = 50;

  /** The lowest bits of a source port choose one of so many rotations of the back ends. */
  private static final int ROTATIONS = 16;

  private static final int FRAGMENTS = 70;
  private static final int PINGS = 80;
  private static final int ICMP = 1;
  private static final int ICMPV6 = 58;
  private static final int UDP = 17;
  private static final int SCTP = 132;
  private static final Bits FRAGMENT = Bits.of(1);

  private static final String EMPTY = "the service has no back end";
  private static final String REJECTED = "rejected: " + EMPTY;

  private Choice() {}

  /** The number by which the flows that choose recognise a service. */
  static int number(int backends, ServiceOptions options) {
    int without = options.rejects() ? REJECTING : NONE;
    return backends == 0 ? without : backends;
  }

  /**
   * Emits the choice for all services with a number of back ends.
   *
   * @param count 0 for services without back ends, whose packets are dropped or rejected
   */
  static void emit(int count, Balancing balancing, Emission.Sink out) {
    var layer = new Layer.Pipeline();
    var table = balancing.choose();
    if (count == 0) {
      out.flow(
          layer,
          Flow.of(table, balancing.choice(SHARED), begins(NONE)).because(DropCause.NO_BACKEND),
          Decision.without(EMPTY));
      var rejected = balancing.reject(SHARED, begins(REJECTING)).because(DropCause.SERVICE_REFUSES);
      out.flow(layer, rejected, Decision.without(REJECTED));
      if (balancing == Balancing.ROUTER) {
        emitPings(out);
        emitAborts(out);
      }
    } else if (count == 1) {
      out.flow(
          layer,
          Flow.of(table, balancing.choice(SHARED), begins(count), only())
              .then(balancing.backend()));
    } else {
      var select = new Action.Select(count, balancing.backend());
      out.flow(layer, Flow.of(table, balancing.choice(SHARED), begins(count), select));
      emitFragments(count, balancing, out);
      emitDatagrams(count, balancing, out);
    }
  }

  /** Refuses pings of a service without back ends, to which the router itself would reply. */
  private static void emitPings(Emission.Sink out) {
    for (var family : Family.values()) {
      boolean ipv4 = family == Family.IPV4;
      var pings = family.of(begins(REJECTING)).and(Field.IP_PROTO, ipv4 ? ICMP : ICMPV6);
      var refused = ipv4 ? Punt.ICMPV4_UNREACHABLE_HOST : Punt.ICMPV6_PROHIBITED;
      out.flow(
          new Layer.Pipeline(),
          Flow.of(
                  Balancing.ROUTER.choose(),
                  Balancing.ROUTER.choice(PINGS),
                  pings,
                  load(Field.PUNT, refused.number()))
              .then(Stage.ROUTER_ERRORS)
              .because(DropCause.SERVICE_REFUSES),
          Decision.without(REJECTED));
    }
  }

  /** Aborts SCTP associations, which the router itself does not support. */
  private static void emitAborts(Emission.Sink out) {
    for (var family : Family.values()) {
      var packets = family.of(begins(REJECTING)).and(Field.IP_PROTO, SCTP);
      out.flow(
          new Layer.Pipeline(),
          Flow.of(
                  Balancing.ROUTER.choose(),
                  Balancing.ROUTER.choice(PINGS),
                  packets,
                  load(Field.PUNT, Punt.TCP_RESET.number()))
              .then(Stage.CONTROL)
              .because(DropCause.SERVICE_REFUSES),
          Decision.without(REJECTED));
    }
  }

  /**
   * Chooses the same back end for all fragments of a datagram, by the client's address. Open
   * vSwitch assembles them only if none has been recirculated, as for {@link Action.Select}.
   */
  private static void emitFragments(int count, Balancing balancing, Emission.Sink out) {
    var actions = new ArrayList<>(choose(Hash.NW_SRC, count));
    actions.add(load(Field.BACKEND, 0));
    for (var family : Family.values()) {
      var fragments = family.of(begins(count)).and(Field.IP_FRAG, FRAGMENT, FRAGMENT);
      out.flow(
          new Layer.Pipeline(),
          Flow.of(balancing.choose(), balancing.choice(FRAGMENTS), fragments, actions)
              .then(balancing.member()));
    }
  }

  /**
   * In the userspace datapath, the hash of {@link Action.Select} omits the ports of UDP, and
   * OpenFlow 1.3 cannot ask for another one. So the source port rotates its result. With more back
   * ends than rotations, one client would not reach all, so each connection takes an upcall.
   */
  private static void emitDatagrams(int count, Balancing balancing, Emission.Sink out) {
    var layer = new Layer.Userspace();
    for (var family : Family.values()) {
      var datagrams = family.of(begins(count)).and(Field.IP_PROTO, UDP);
      if (count > ROTATIONS) {
        var actions = choose(Hash.SYMMETRIC_L3L4_UDP, count);
        out.flow(
            layer,
            Flow.of(balancing.choose(), balancing.choice(DATAGRAMS), datagrams, actions)
                .then(balancing.backend()));
        continue;
      }
      for (int bits = 0; bits < ROTATIONS; bits++) {
        var ports = datagrams.and(Field.UDP_SRC, Bits.of(bits), Bits.of(ROTATIONS - 1));
        var select = new Action.Select(count, balancing.backend(), bits * count / ROTATIONS);
        if (select.rotation() != 0) {
          out.flow(layer, Flow.of(balancing.choose(), balancing.choice(DATAGRAMS), ports, select));
        }
      }
    }
  }

  /** New connections to services with this number in place of the back end. */
  private static Match begins(int number) {
    return Service.begins(Match.ALL.and(Field.SERVICE, Bits.of(number), NUMBER));
  }

  /** Chooses one of several back ends by a hash. */
  static List<Action> choose(Hash hash, int count) {
    return count == 1
        ? List.of(only())
        : List.of(
            new Action.Multipath(hash, count, Field.BACKEND),
            new Action.Move(Field.BACKEND, 0, Field.SERVICE, 0, Action.Select.WIDTH));
  }

  /**
   * Returns the number of the back end that ranks highest for a service (rendezvous hashing). It is
   * the same on all hosts, and stays when others are removed.
   */
  static int favourite(Endpoint service, List<Endpoint> backends) {
    Comparator<Endpoint> rank =
        Comparator.comparingLong(
            backend ->
                Hashing.farmHashFingerprint64()
                    .hashUnencodedChars(service + " " + backend)
                    .asLong());
    return backends.indexOf(Collections.max(backends, rank));
  }

  /** Chooses the only back end. */
  private static Action only() {
    return load(Field.SERVICE, 0, Action.Select.WIDTH, 0);
  }

  private static int priority(Service service) {
    return OWN + service.priority() / ORDER + service.priority() % ORDER;
  }

  /** Emits what happens to new connections to a service without back ends that is reported. */
  static void emitReport(Service service, Action report, UUID loadBalancer, Emission.Sink out) {
    var flow =
        Flow.of(
                service.balancing().choose(),
                service.balancing().choice(priority(service)),
                service.begins(NONE),
                report)
            .because(DropCause.NO_BACKEND);
    out.flow(service.layer(), flow, Decision.of(loadBalancer, "reported: " + EMPTY));
  }

  /**
   * Emits the choice for one service, if its options require another one than the shared flow, or
   * if the flow of another service would match its packets.
   *
   * @param fixed the number of the back end for all clients that are not bound to another one
   */
  static void emit(
      Service service,
      int count,
      OptionalInt fixed,
      ServiceOptions options,
      UUID loadBalancer,
      Emission.Sink out) {
    int priority = priority(service);
    var begins = service.begins(number(count, options));
    var balancing = service.balancing();
    if (count == 0) {
      if (service.overlaps()) {
        var without =
            options.rejects()
                ? balancing.reject(priority, begins).because(DropCause.SERVICE_REFUSES)
                : Flow.of(balancing.choose(), balancing.choice(priority), begins)
                    .because(DropCause.NO_BACKEND);
        var reason = options.rejects() ? REJECTED : EMPTY;
        out.flow(service.layer(), without, Decision.of(loadBalancer, reason));
      }
      return;
    }
    var hash = count == 1 ? SelectionFields.NONE : options.selection().hash(service.frontend());
    boolean bound = options.affinity() > 0;
    if (hash.isEmpty() && !bound && !service.overlaps()) {
      return;
    }
    var next = bound ? balancing.member() : balancing.backend();
    var actions = new ArrayList<Action>();
    if (fixed.isPresent()) {
      actions.add(load(Field.SERVICE, 0, Action.Select.WIDTH, fixed.getAsInt()));
    } else if (hash.isPresent()) {
      actions.addAll(choose(hash.get(), count));
    } else if (count == 1) {
      actions.add(only());
    }
    if (bound) {
      // A learned flow writes the client's back end there.
      actions.add(load(Field.BACKEND, 0));
      actions.add(resubmit(Stage.AFFINITY));
    }
    boolean selects = hash.isEmpty() && count > 1;
    if (selects) {
      actions.add(new Action.Select(count, next));
    }
    var flow = Flow.of(balancing.choose(), balancing.choice(priority), begins, actions);
    out.flow(service.layer(), selects ? flow : flow.then(next));
  }
}
