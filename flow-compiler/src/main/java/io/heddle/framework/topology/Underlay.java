package io.heddle.framework.topology;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.flow.Family;
import io.heddle.framework.plan.Layer;
import io.heddle.model.host.Encryption;
import io.heddle.model.host.Mtu;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.host.TunnelPlan;
import io.heddle.model.host.TunnelPorts;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.TunnelPort;
import io.heddle.model.net.TunnelProtocol;
import io.heddle.model.net.TunnelType;
import io.heddle.model.net.TunnelUse;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.SharedTunnel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/** Queries about the tunnels between chassis. */
public final class Underlay {
  private Underlay() {}

  /** The value of {@link TunnelPlan#OPTION}; empty if it is not set. */
  public static String option(Reads network) {
    return network.related(GlobalOptions.OPTIONS, TunnelPlan.OPTION).stream()
        .findFirst()
        .orElse("");
  }

  /** The protocol that all hosts should use; empty if the option is not set or has no effect. */
  public record Wanted() implements Query<Optional<TunnelProtocol>> {
    @Override
    public Optional<TunnelProtocol> answer(Reads network) {
      return TunnelProtocol.parse(GlobalOptions.requireIpsec(network) ? "" : option(network));
    }
  }

  public static Mtu.Headers headers(Reads network) {
    return new Mtu.Headers(network.ask(new Wanted()), GlobalOptions.requireIpsec(network));
  }

  /** Why a chassis must not use its tunnels: the network requires IPsec, and it cannot encrypt. */
  public record ClearText(UUID chassis) implements Query<Optional<Encryption.Obstacle>> {
    @Override
    public Optional<Encryption.Obstacle> answer(Reads network) {
      return GlobalOptions.requireIpsec(network)
          ? network.get(Chassis.class, chassis).flatMap(Encryption::obstacle)
          : Optional.empty();
    }
  }

  /**
   * The encapsulations that a chassis has ports for: Geneve and VXLAN of its own settings, and the
   * {@link TunnelProtocol}s of its {@link SharedTunnel} rows.
   */
  public record Encapsulations(UUID chassis) implements Query<Set<String>> {
    @Override
    public Set<String> answer(Reads network) {
      var types = new HashSet<String>();
      for (var encap : encaps(chassis, network)) {
        if (TunnelType.SEPARATE.contains(TunnelType.required(encap.getType()))) {
          types.add(encap.getType());
        }
      }
      shared(chassis, network).forEach(tunnel -> types.add(tunnel.getEncapsulation()));
      return Set.copyOf(types);
    }
  }

  /** Addresses of the tunnels to a chassis, in order. */
  public record Addresses(UUID chassis) implements Query<List<Address>> {
    @Override
    public List<Address> answer(Reads network) {
      var addresses = new TreeMap<String, Address>();
      for (var encap : encaps(chassis, network)) {
        AddressText.address(encap.getIp()).ifPresent(ip -> addresses.put(encap.getIp(), ip));
      }
      return List.copyOf(addresses.values());
    }
  }

  private static List<Encap> encaps(UUID chassis, Reads network) {
    var encaps = new ArrayList<Encap>(1);
    for (var uuid : network.index(Encap.class, "chassis", chassis.toString())) {
      network
          .get(Encap.class, uuid)
          .filter(encap -> isAllowed(encap, network))
          .ifPresent(encaps::add);
    }
    return encaps;
  }

  /** See {@link RemoteChassis#allows}. */
  public static boolean isAllowed(Encap encap, Reads network) {
    return !isRemote(encap, network) || RemoteChassis.allows(encap, network);
  }

  private static boolean isRemote(Encap encap, Reads network) {
    return Remotes.isRemote(UUID.fromString(encap.getChassis()), network);
  }

  /** The working ports of a chassis that lead to all others. */
  private static Stream<SharedTunnel> shared(UUID chassis, Reads network) {
    var rows = network.index(SharedTunnel.class, "chassis", chassis.toString());
    if (rows.isEmpty()) {
      return Stream.empty();
    }
    return rows.stream()
        .flatMap(uuid -> network.get(SharedTunnel.class, uuid).stream())
        .filter(tunnel -> TunnelUse.of(tunnel.getUse()) != TunnelUse.FAILED)
        .filter(tunnel -> !Remotes.isRemote(chassis, network))
        .filter(tunnel -> !GlobalOptions.requireIpsec(network));
  }

  /**
   * A protocol by which other chassis send to one that has a port for it.
   *
   * @param preferred whether it is for senders that prefer the protocol too. They use it even if
   *     there are tunnels between only the two
   */
  public record Way(TunnelProtocol protocol, boolean preferred) {
    /** The layer of the chassis that may send this way. */
    public Layer layer() {
      return preferred
          ? new Layer.PreferredTunnels(protocol)
          : new Layer.Tunnels(protocol.toString());
    }
  }

  /** These ways to a chassis, the best first. */
  public record WaysTo(UUID chassis) implements Query<List<Way>> {
    @Override
    public List<Way> answer(Reads network) {
      if (network.index(SharedTunnel.class, "chassis", chassis.toString()).isEmpty()) {
        return List.of();
      }
      var wanted = network.ask(new Wanted());
      return shared(chassis, network)
          .filter(tunnel -> TunnelUse.of(tunnel.getUse()).receives())
          .flatMap(
              tunnel ->
                  TunnelProtocol.parse(tunnel.getEncapsulation()).stream()
                      .flatMap(p -> Stream.of(new Way(p, true), new Way(p, false)))
                      .filter(
                          way -> !way.preferred() || TunnelUse.of(tunnel.getUse()).isPreferred()))
          .sorted(
              Comparator.<Way, Boolean>comparing(way -> !way.preferred())
                  .thenComparing(way -> !wanted.equals(Optional.of(way.protocol())))
                  .thenComparing(way -> way.protocol().toString()))
          .toList();
    }
  }

  /**
   * A way to a chassis by a type of its own settings.
   *
   * @param layer that of the chassis that send this way
   * @param address the receiver, if the port leads to all chassis
   */
  public record OwnWay(TunnelType type, Layer layer, int ofport, Optional<Address> address) {}

  /** These ways to a chassis, for senders with either kind of {@link TunnelPorts}. */
  public record OwnWaysTo(UUID chassis) implements Query<List<OwnWay>> {
    @Override
    public List<OwnWay> answer(Reads network) {
      var ways = new ArrayList<OwnWay>();
      for (var type : ownTypes(chassis, network)) {
        int port = TunnelPort.ofport(network.ask(new Topology.ChassisKey(chassis)), type);
        if (network.ask(new Remotes.SpeaksOvn(chassis))) {
          ways.add(new OwnWay(type, new Layer.Tunnels(type.toString()), port, Optional.empty()));
          continue;
        }
        var perHost = new Layer.OwnTunnels(type, TunnelPorts.PER_HOST);
        ways.add(new OwnWay(type, perHost, port, Optional.empty()));
        var address = network.ask(new Addresses(chassis)).stream().findFirst();
        if (address.isPresent()) {
          var shared = new Layer.OwnTunnels(type, TunnelPorts.SHARED);
          var layer = new Layer.Addressed(shared, Family.of(address.get()));
          ways.add(new OwnWay(type, layer, TunnelProtocol.of(type).ofport(), address));
        }
      }
      return List.copyOf(ways);
    }
  }

  /** The layers by which a chassis sends these ways, and receives by its shared ports. */
  public static List<Layer> ownLayers(UUID chassis, Reads network) {
    var layers = new ArrayList<Layer>();
    var shared =
        GlobalOptions.requireIpsec(network) || network.ask(new Remotes.SpeaksOvn(chassis))
            ? List.<TunnelProtocol>of()
            : TunnelPorts.shared(chassis, network);
    for (var type : ownTypes(chassis, network)) {
      var own = TunnelProtocol.of(type);
      layers.add(
          new Layer.OwnTunnels(
              type, shared.contains(own) ? TunnelPorts.SHARED : TunnelPorts.PER_HOST));
      // Another protocol with the same OpenFlow port has the same flows.
      if (shared.contains(own)
          && shared(chassis, network)
              .flatMap(tunnel -> TunnelProtocol.parse(tunnel.getEncapsulation()).stream())
              .noneMatch(own::excludes)) {
        layers.add(new Layer.Tunnels(own.toString()));
      }
    }
    return layers;
  }

  /** The types of a chassis' own settings, except GRE. */
  public static List<TunnelType> ownTypes(UUID chassis, Reads network) {
    var all = network.ask(new Encapsulations(chassis));
    var types = new ArrayList<>(TunnelType.SEPARATE);
    types.removeIf(type -> !all.contains(type.toString()));
    return types;
  }

  /** Chassis with exactly these encapsulations. */
  public static final Relation<Set<String>, UUID> CHASSIS_WITH =
      new Relation<>(
          "CHASSIS_WITH",
          Chassis.class,
          (uuid, network) -> {
            var types = network.ask(new Encapsulations(uuid));
            return types.isEmpty() ? List.of() : List.of(new Pair<>(types, uuid));
          });

  /** The different sets of encapsulations that chassis have. */
  public static final Relation<Domain.Once, Set<String>> COMBINATIONS =
      Relation.listing("ENCAPSULATIONS", Domain.keys(CHASSIS_WITH));

  /** The protocols for which any chassis has a port that leads to all others. */
  public static final Relation<Domain.Once, TunnelProtocol> SHARED =
      new Relation<>(
          "SHARED_TUNNELS",
          SharedTunnel.class,
          (uuid, network) ->
              network.get(SharedTunnel.class, uuid).stream()
                  .flatMap(tunnel -> TunnelProtocol.parse(tunnel.getEncapsulation()).stream())
                  .map(protocol -> new Pair<>(new Domain.Once(), protocol))
                  .toList());

  /** Whether any chassis may send by a tunnel that does not carry the ports of frames. */
  public record HidesPorts() implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      var once = new Domain.Once();
      return network.related(SHARED, once).stream().anyMatch(p -> !p.type().carriesPorts())
          || network.related(COMBINATIONS, once).stream().anyMatch(HidesPorts::hides);
    }

    private static boolean hides(Set<String> encapsulations) {
      return encapsulations.stream()
          .flatMap(text -> TunnelProtocol.parse(text).stream())
          .noneMatch(protocol -> protocol.type().carriesPorts());
    }
  }

  /** The MTU inside the tunnels of a chassis, in bytes; {@link Mtu#LARGEST} if it sets no limit. */
  public record MtuOf(UUID chassis) implements Query<Integer> {
    @Override
    public Integer answer(Reads network) {
      var headers = headers(network);
      return encaps(chassis, network).stream()
          .mapToInt(
              encap ->
                  !isRemote(encap, network) || Mtu.limits(encap, network)
                      ? Mtu.carried(encap, headers)
                      : Mtu.LARGEST)
          .min()
          .orElse(Mtu.USUAL_UNDERLAY);
    }
  }

  /** The different values of {@link MtuOf} that chassis have. */
  public static final Relation<Domain.Once, Integer> CARRIED =
      new Relation<>(
          "CARRIED",
          Chassis.class,
          (uuid, network) -> {
            int mtu = network.ask(new MtuOf(uuid));
            return mtu == Mtu.LARGEST ? List.of() : List.of(new Pair<>(new Domain.Once(), mtu));
          });

  /** The MTU that a chassis would have without probes; empty if they have found no larger one. */
  public record UnprobedMtuOf(UUID chassis) implements Query<Optional<Integer>> {
    @Override
    public Optional<Integer> answer(Reads network) {
      var headers = headers(network);
      int mtu = network.ask(new MtuOf(chassis));
      return encaps(chassis, network).stream()
          .map(encap -> Mtu.unprobed(encap, headers))
          .min(Integer::compare)
          .filter(unprobed -> unprobed < mtu && mtu != Mtu.LARGEST);
    }
  }

  /** The different values of {@link UnprobedMtuOf} that chassis have. */
  public static final Relation<Domain.Once, Integer> UNPROBED =
      new Relation<>(
          "UNPROBED",
          Chassis.class,
          (uuid, network) ->
              network.ask(new UnprobedMtuOf(uuid)).stream()
                  .map(mtu -> new Pair<>(new Domain.Once(), mtu))
                  .toList());

  /** Each after those that it reads. */
  static final List<Relation<?, ?>> RELATIONS =
      List.of(CHASSIS_WITH, COMBINATIONS, SHARED, CARRIED, UNPROBED);
}
