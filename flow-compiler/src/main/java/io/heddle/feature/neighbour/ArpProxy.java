package io.heddle.feature.neighbour;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.LookupBands;
import io.heddle.framework.flow.LookupTables.ReplyBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.Claim;
import io.heddle.framework.topology.Addressing.Mac;
import io.heddle.framework.topology.ConnectedDatapaths;
import io.heddle.framework.topology.DuplicateAddresses;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.Routing.RouterPortBehind;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Answers hosts that ask for an address in the {@code options:arp_proxy} of a router's switch port,
 * "[MAC] ADDRESS|NETWORK…" (ovn-nb(5)), so that they send to the router. The reply contains the MAC
 * address of the option, for which the router then accepts frames too, or else that of the router
 * port. Addresses of the switch's ports take precedence, then the longest prefix. This class
 * answers VMs. Requests of routers do not pass these tables, and those from a physical network need
 * a reply from one chassis only.
 */
public final class ArpProxy implements Feature {
  private static final String OPTION = "arp_proxy";

  private static final Domain<UUID> PORTS =
      Domain.rows(LogicalSwitchPort.class, row -> row.containsOptions(OPTION));

  /** A network, or a single address, for which a port of the switch replies. */
  public record Proxied(UUID logicalSwitch, Address ip, int length) {}

  /**
   * The port that replies for a network.
   *
   * @param requests the requests that it replies to
   */
  public record Proxy(Port port, NeighbourReply reply, List<Match> requests) {}

  /**
   * The option of one port.
   *
   * @param faults the problems with its text
   */
  private record Option(Optional<Long> mac, List<Prefix> networks, List<String> faults) {
    private static final Pattern MAC = Pattern.compile("\\p{XDigit}{1,2}(:\\p{XDigit}{1,2}){5}");

    static Option of(String text) {
      var words = Stream.of(text.split("\\s+")).filter(word -> !word.isEmpty()).toList();
      var mac = Optional.<Long>empty();
      var networks = new ArrayList<Prefix>();
      var faults = new ArrayList<String>();
      for (int i = 0; i < words.size(); i++) {
        var word = words.get(i);
        if (i == 0 && MAC.matcher(word).matches()) {
          var fault = PortAddresses.macFault(word);
          fault.ifPresent(why -> faults.add(why + "; set one"));
          // OVN treats a MAC address of zeros as none.
          mac =
              fault.isPresent()
                  ? Optional.empty()
                  : Optional.of(PortAddresses.macBits(word)).filter(bits -> bits != 0);
        } else {
          Prefix.parse(word)
              .ifPresentOrElse(
                  networks::add,
                  () ->
                      faults.add(
                          "\""
                              + word
                              + "\" is neither an IP address nor a network; set one of them"));
        }
      }
      if (networks.isEmpty() && faults.isEmpty()) {
        faults.add("\"" + text + "\" contains no IP address; add one");
      }
      return new Option(mac, List.copyOf(networks), List.copyOf(faults));
    }
  }

  /** The option of a port of type "router", if it has one. */
  private record OptionOf(UUID port) implements Query<Optional<Option>> {
    @Override
    public Optional<Option> answer(Reads network) {
      return network
          .get(LogicalSwitchPort.class, port)
          .filter(row -> row.getType().equals("router") && row.containsOptions(OPTION))
          .map(row -> Option.of(row.getOptionsOrThrow(OPTION)));
    }
  }

  /** The MAC address in the option of a port, if it has one. */
  public static Optional<Long> ownMac(UUID port, Reads network) {
    return network.ask(new OptionOf(port)).flatMap(Option::mac);
  }

  /** The ports that reply for each network; the oldest one does. */
  public static final Relation<Proxied, Claim> NETWORKS =
      ofPorts(
          "PROXIED_NETWORKS",
          (port, option) ->
              option.networks().stream()
                  .map(n -> new Proxied(port.logicalSwitch(), n.network(), n.length())));

  /** The ports by the MAC address in their option. */
  public static final Relation<Mac, Claim> MACS =
      ofPorts(
          "PROXY_MACS",
          (port, option) -> option.mac().map(mac -> new Mac(port.logicalSwitch(), mac)).stream());

  /** The prefix lengths of the networks in a switch. */
  private static final Relation<UUID, Integer> LENGTHS =
      new Relation<>(
          "PROXIED_LENGTHS",
          Domain.keys(NETWORKS),
          (proxied, network) -> List.of(new Pair<>(proxied.logicalSwitch(), proxied.length())));

  /** A host that did not know the address of a router would answer with the proxy's. */
  private static final Relation<UUID, UUID> SWITCHES =
      Presence.KNOWING_ROUTERS.part(Relation.of("SWITCHES_WITH_PROXIES", Domain.keys(LENGTHS)));

  private static <K> Relation<K, Claim> ofPorts(
      String name, BiFunction<Port, Option, Stream<K>> keys) {
    return Relation.inOrder(
        new Relation<K, Claim>(
            name,
            PORTS,
            (uuid, network) -> {
              var option = network.ask(new OptionOf(uuid));
              if (option.isEmpty() || network.ask(new RouterPortBehind(uuid)).isEmpty()) {
                return List.of();
              }
              var port = network.ask(new PortOf(uuid)).orElseThrow();
              return keys.apply(port, option.get())
                  .distinct()
                  .map(key -> new Pair<>(key, Claim.of(port)))
                  .toList();
            }));
  }

  @Override
  public List<Relation<?, ?>> exports() {
    return List.of(NETWORKS, MACS, LENGTHS);
  }

  @Override
  public List<Relation<?, ?>> relations() {
    return List.of(SWITCHES);
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(PORTS, ArpProxy::report),
        Rule.forEach(Domain.keys(NETWORKS), ArpProxy::emitReply),
        Rule.forEach(Domain.keys(MACS), ArpProxy::emitLookup));
  }

  private static void report(UUID uuid, Reads network, Emission.Sink out) {
    network
        .ask(new OptionOf(uuid))
        .ifPresent(
            option ->
                option
                    .faults()
                    .forEach(
                        fault -> problem(network.ask(new PortOf(uuid)).orElseThrow(), fault, out)));
  }

  private static void problem(Port port, String fault, Emission.Sink out) {
    out.problem("LogicalSwitchPort", port.name(), "options:" + OPTION + ": " + fault);
  }

  private static void emitReply(Proxied proxied, Reads network, Emission.Sink out) {
    var ip = proxied.ip();
    int length = proxied.length();
    DuplicateAddresses.owner(
        network, NETWORKS, proxied, () -> ip.toString() + "/" + length, out::problem);
    var proxy = of(proxied, network);
    var layer = new Layer.Datapath(proxied.logicalSwitch());
    var priority = NeighbourReply.network(length);
    proxy
        .requests()
        .forEach(
            match ->
                out.flow(
                    layer,
                    proxy
                        .reply()
                        .learning(priority, match, ip, length, proxied.logicalSwitch(), network)));
  }

  /** The proxy of a key of {@link #NETWORKS}. */
  public static Proxy of(Proxied proxied, Reads network) {
    var owner = Addressing.owner(network, NETWORKS, proxied).orElseThrow();
    long mac = mac(owner, network);
    boolean second = hasSecond(new Mac(proxied.logicalSwitch(), mac), network);
    var reply = new NeighbourReply(owner.datapath(), owner.key(), mac, second);
    var questions = reply.questions(proxied.ip(), proxied.length());
    // Requests to the MAC address of a VM are for the VM.
    var asked = new ArrayList<Match>();
    asked.add(NeighbourReply.toAll(questions));
    asked.add(questions.and(Field.ETH_DST, mac));
    if (second) {
      asked.add(questions.and(Field.ETH_DST, SecondMac.of(mac)));
    }
    return new Proxy(owner, reply, List.copyOf(asked));
  }

  /** The number of a switch's proxied networks that contain a prefix, or equal it. */
  public static int around(UUID logicalSwitch, Address ip, int length, Reads network) {
    var lengths = network.related(LENGTHS, logicalSwitch);
    return lengths.isEmpty()
        ? 0
        : (int)
            lengths.stream()
                .filter(outer -> outer <= length)
                .map(outer -> new Proxied(logicalSwitch, ip.network(outer), outer))
                .filter(outer -> !network.related(NETWORKS, outer).isEmpty())
                .count();
  }

  /** Leaves requests from physical networks for a port's address to the port. */
  static void emitException(
      UUID logicalSwitch, Address ip, Match requests, Reads network, Emission.Sink out) {
    if (around(logicalSwitch, ip, ip.bits(), network) == 0) {
      return;
    }
    for (var uplink : network.related(Uplinks.NETWORK_PORTS, logicalSwitch)) {
      var from = requests.and(Field.INPORT, network.ask(new PortOf(uplink)).orElseThrow().key());
      out.flow(
          new Layer.Datapath(logicalSwitch),
          Flow.of(Table.SWITCH_IN_NEIGHBOURS, ReplyBands.NOT_PROXIED, from).proceed());
    }
  }

  /** The option's MAC address unless another port has it, or else the router port's. */
  private static long mac(Port port, Reads network) {
    return network
        .ask(new OptionOf(port.uuid()))
        .flatMap(Option::mac)
        .filter(
            mac -> holder(new Mac(port.logicalSwitch(), mac), network).uuid().equals(port.uuid()))
        .orElseGet(() -> network.ask(new RouterPortBehind(port.uuid())).orElseThrow().mac());
  }

  /** The port that gets frames for a MAC address of an option. */
  private static Port holder(Mac mac, Reads network) {
    return Addressing.owner(network, Addressing.PORTS_WITH_MAC, mac)
        .or(() -> Addressing.owner(network, MACS, mac))
        .orElseThrow();
  }

  private static boolean hasSecond(Mac mac, Reads network) {
    var second = new Mac(mac.logicalSwitch(), SecondMac.of(mac.address()));
    return network.ask(new SecondMac.Free(mac)) && network.related(MACS, second).isEmpty();
  }

  /** Frames for an option's MAC address go to the router. */
  private static void emitLookup(Mac mac, Reads network, Emission.Sink out) {
    var owner =
        DuplicateAddresses.owner(
            network, MACS, mac, () -> DuplicateAddresses.macText(mac.address()), out::problem);
    var holder = holder(mac, network);
    if (!holder.uuid().equals(owner.uuid())) {
      var text = DuplicateAddresses.macText(mac.address());
      problem(
          owner,
          "MAC address " + text + " already belongs to port " + holder.name() + "; set another",
          out);
      return;
    }
    var layer = ConnectedDatapaths.layer(network, owner);
    out.flow(layer, to(owner, mac.address()));
    if (hasSecond(mac, network)) {
      out.flow(layer, to(owner, SecondMac.of(mac.address())));
    }
  }

  private static Flow to(Port port, long mac) {
    return Flow.of(
            Table.SWITCH_IN_LOOKUP,
            LookupBands.BEYOND_PORTS.plus(1),
            Match.of(Field.DATAPATH, port.datapath()).and(Field.ETH_DST, mac),
            load(Field.OUTPORT, port.key()))
        .then(Stage.AFTER_LOOKUP);
  }
}
