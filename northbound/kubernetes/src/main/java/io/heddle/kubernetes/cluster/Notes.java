package io.heddle.kubernetes.cluster;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.heddle.kubernetes.cluster.SharedEntries.Entry;
import io.heddle.kubernetes.object.Cidrs;
import io.heddle.kubernetes.object.Fields;
import io.heddle.kubernetes.object.Node;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Protocol;
import io.heddle.model.host.HostNotes;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Prefix;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortGroup;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The notes that {@code heddle-cni} reads from the interfaces of pods and nodes ({@link
 * HostNotes}). kubernetes-internals.md has their format.
 */
public final class Notes {
  private static final Gson JSON = new Gson();

  private Notes() {}

  /**
   * A destination that a node's kernel translates and sends into the pod network.
   *
   * @param address empty for all addresses of the node
   * @param insidePort replaces {@code toPort} for pods and the node itself
   * @param keepClient whether external clients keep their source address
   * @param sources the only clients that are admitted; empty for all
   * @param affinityPorts replace {@code toPort} by a hash of the client, unless there are none
   */
  public record Entrance(
      Optional<Address> address,
      Protocol protocol,
      int port,
      Address to,
      int toPort,
      int insidePort,
      boolean keepClient,
      Optional<List<Prefix>> sources,
      List<Integer> affinityPorts) {}

  /**
   * A back end in a node's own network. It takes the external clients of the entrances to a port.
   *
   * @param program its address and port
   */
  public record Program(Protocol protocol, Address to, int toPort, String program) {}

  /**
   * The nodes that get the packets for an address. Each is named by its address in the pod network.
   *
   * @param candidates the preferred one is first
   * @param former those that may still have its connections; the latest holder is first
   */
  public record Holding(List<Address> candidates, List<FormerHolder> former) {
    public static final Holding NONE = new Holding(List.of(), List.of());
  }

  /**
   * @param gateway the Node's own address, to which other nodes pass packets
   */
  public record FormerHolder(Address node, Address gateway) {}

  public static void putPod(
      LogicalSwitchPort.Builder port, String mac, List<String> addresses, List<?> gateways) {
    var note = new JsonObject();
    note.addProperty("mac", mac);
    note.add("addresses", texts(addresses));
    note.add("gateways", texts(gateways));
    port.putExternalIds(HostNotes.PREFIX + "pod", note.toString());
  }

  /** Adds a field to the note of a pod. */
  public static void extendPod(LogicalSwitchPort.Builder port, String field, Object value) {
    var key = HostNotes.PREFIX + "pod";
    var note = JsonParser.parseString(port.getExternalIdsOrDefault(key, "{}")).getAsJsonObject();
    note.add(field, JSON.toJsonTree(value));
    port.putExternalIds(key, note.toString());
  }

  public static void putNode(LogicalSwitchPort.Builder port, Node node) {
    var all = new JsonArray();
    for (var network : node.networks()) {
      var one = new JsonObject();
      one.addProperty("address", network.at(NodeAddresses.NODE) + "/" + network.length());
      one.addProperty("gateway", network.at(NodeAddresses.ROUTER).toString());
      one.addProperty("ownSource", network.at(NodeAddresses.OWN_SOURCE).toString());
      one.addProperty("clientSource", network.at(NodeAddresses.CLIENT_SOURCE).toString());
      all.add(one);
    }
    var note = new JsonObject();
    note.add("networks", all);
    port.putExternalIds(HostNotes.PREFIX + "node", note.toString());
    if (node.leaving()) {
      port.putExternalIds(HostNotes.PREFIX + "leaving", "true");
    }
    if (node.oldRuntime()) {
      port.putExternalIds(HostNotes.PREFIX + "old-runtime", "true");
    }
  }

  public static void putServiceNetworks(PortGroup.Builder nodes, Collection<String> networks) {
    nodes.putExternalIds(HostNotes.PREFIX + "services", texts(networks).toString());
  }

  public static Entry podNetworks(String node, List<Prefix> networks) {
    return new Entry(Scope.CLUSTER, HostNotes.PREFIX + "pods:" + node, texts(networks).toString());
  }

  /** Has a Node's addresses, the internal ones first. */
  public static Entry addresses(String name, Node node) {
    var all = Stream.concat(node.internalAddresses().stream(), node.addresses().stream());
    var key = HostNotes.PREFIX + "addresses:" + name;
    return new Entry(Scope.CLUSTER, key, texts(all.distinct().toList()).toString());
  }

  /** Names a VM to the node that has the NAT entries of its addresses, which end with the note. */
  public static Entry exit(String node, UUID port, List<Address> addresses) {
    var key = HostNotes.PREFIX + "exit:" + port;
    return new Entry(Scope.node(node), key, texts(addresses).toString());
  }

  /** Returns the gateways that a pod's port gives it. */
  public static List<Address> gateways(LogicalSwitchPort port) {
    var note = Fields.parse(port.getExternalIdsOrDefault(HostNotes.PREFIX + "pod", "{}"));
    return Cidrs.addresses(note.at("gateways").texts());
  }

  public static Entry healthCheck(ObjectId service, int port) {
    return new Entry(Scope.CLUSTER, HostNotes.PREFIX + "health:" + service.path(), "" + port);
  }

  public static Entry localEndpoints(ObjectId service, String node, int count) {
    return new Entry(Scope.node(node), HostNotes.PREFIX + "local:" + service.path(), "" + count);
  }

  public static Entry entrances(Scope scope, ObjectId object, List<Entrance> entrances) {
    var all = new JsonArray();
    for (var entrance : entrances) {
      var one = new JsonObject();
      one.addProperty("address", entrance.address.map(Address::toString).orElse(""));
      one.addProperty("protocol", entrance.protocol.word());
      one.addProperty("port", entrance.port);
      one.addProperty("to", entrance.to.toString());
      one.addProperty("toPort", entrance.toPort);
      one.addProperty("insidePort", entrance.insidePort);
      one.addProperty("keepClient", entrance.keepClient);
      entrance.sources.ifPresent(sources -> one.add("sources", texts(sources)));
      if (!entrance.affinityPorts.isEmpty()) {
        var ports = new JsonArray();
        entrance.affinityPorts.forEach(ports::add);
        one.add("affinityPorts", ports);
      }
      all.add(one);
    }
    var key = HostNotes.PREFIX + "entry:" + object.kind().plural() + "/" + object.path();
    return new Entry(scope, key, all.toString());
  }

  public static Entry programs(String node, ObjectId service, Collection<Program> programs) {
    var all = new JsonArray();
    for (var program : programs) {
      var one = new JsonObject();
      one.addProperty("protocol", program.protocol.word());
      one.addProperty("to", program.to.toString());
      one.addProperty("toPort", program.toPort);
      one.addProperty("program", program.program);
      all.add(one);
    }
    return new Entry(
        Scope.node(node), HostNotes.PREFIX + "program:" + service.path(), all.toString());
  }

  public static Entry closed(ObjectId egress, List<String> pods, List<Prefix> destinations) {
    var note = new JsonObject();
    note.add("pods", texts(pods));
    note.add("destinations", texts(destinations));
    return new Entry(Scope.CLUSTER, HostNotes.PREFIX + "closed:" + egress.name(), note.toString());
  }

  public static Entry nodeAddresses(List<String> addresses) {
    return new Entry(Scope.CLUSTER, HostNotes.PREFIX + "nodes", texts(addresses).toString());
  }

  public static Entry peer(String node, Address address) {
    return new Entry(Scope.CLUSTER, HostNotes.PREFIX + "peer:" + node, "\"" + address + "\"");
  }

  /** Names the owner of a tenant network's link addresses on one of its gateways. */
  public static Entry link(String node, String networkUid, List<Address> addresses) {
    return new Entry(
        Scope.node(node), HostNotes.PREFIX + "link:" + networkUid, texts(addresses).toString());
  }

  public static Entry wireguard(
      String node, String key, Optional<String> endpoint, List<Address> addresses) {
    var note = new JsonObject();
    note.addProperty("key", key);
    endpoint.ifPresent(address -> note.addProperty("endpoint", address));
    note.add("addresses", texts(addresses));
    return new Entry(Scope.CLUSTER, HostNotes.PREFIX + "wireguard:" + node, note.toString());
  }

  /**
   * @param serving the former holders that still have back ends for their UDP and SCTP connections
   */
  public static Entry floating(
      String node,
      ObjectId object,
      Address address,
      Holding holding,
      Predicate<FormerHolder> serving,
      boolean layer2,
      Optional<String> egressMac) {
    var one = new JsonObject();
    one.addProperty("address", address.toString());
    one.add("nodes", texts(holding.candidates));
    one.addProperty("layer2", layer2);
    egressMac.ifPresent(mac -> one.addProperty("egressMac", mac));
    if (!holding.former.isEmpty()) {
      var former = new JsonArray();
      for (var holder : holding.former) {
        var element = new JsonObject();
        element.addProperty("node", holder.node.toString());
        element.addProperty("gateway", holder.gateway.toString());
        if (serving.test(holder)) {
          element.addProperty("serves", true);
        }
        former.add(element);
      }
      one.add("former", former);
    }
    var key = "floating:" + Names.uuid(object + " " + address);
    return new Entry(Scope.node(node), HostNotes.PREFIX + key, "[" + one + "]");
  }

  /** Returns the addresses that a node's port may hold, or has held. */
  public static Map<Address, Holding> floating(LogicalSwitchPort port) {
    var all = new HashMap<Address, Holding>();
    for (var note : port.getExternalIdsMap().entrySet()) {
      if (note.getKey().startsWith(HostNotes.PREFIX + "floating:")) {
        for (var one : Fields.parse(note.getValue()).list()) {
          var former =
              one.at("former").list().stream()
                  .map(
                      holder ->
                          Cidrs.addresses(
                              List.of(holder.at("node").text(), holder.at("gateway").text())))
                  .filter(pair -> pair.size() == 2)
                  .map(pair -> new FormerHolder(pair.get(0), pair.get(1)));
          var holding = new Holding(Cidrs.addresses(one.at("nodes").texts()), former.toList());
          AddressText.address(one.at("address").text()).ifPresent(ip -> all.put(ip, holding));
        }
      }
    }
    return all;
  }

  private static JsonArray texts(Collection<?> values) {
    var array = new JsonArray();
    values.forEach(value -> array.add(value.toString()));
    return array;
  }
}
