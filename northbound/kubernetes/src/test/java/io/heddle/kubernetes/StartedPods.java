package io.heddle.kubernetes;

import static io.heddle.kubernetes.SimulatedApi.at;
import static io.heddle.kubernetes.SimulatedApi.id;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.heddle.kubernetes.object.Namespace;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.object.Pod;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.host.HostNotes;
import io.heddle.v1.LogicalSwitchPort;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The model of {@link RandomEditsTest}. It starts pods as kubelet and heddle-cni do, and remembers
 * what each interface got. It knows ports only by their names, as the nodes do.
 */
final class StartedPods {
  /** The names of ports end with this for the interface with the default route. */
  static final String FIRST = "";

  private static final String PROBES = "/eth0";

  /**
   * @param network empty for the pod network
   * @param note what the interface is configured with
   */
  record Interface(String network, JsonObject note) {
    List<String> ips() {
      return note.getAsJsonArray("addresses").asList().stream()
          .map(one -> one.getAsString().replaceFirst("/.*", ""))
          .toList();
    }
  }

  /** A pod or VM. */
  static final class Workload {
    final String node;
    final boolean secondary;

    /** Its newest pod. */
    ObjectId pod;

    /** The name of its first port. */
    final String name;

    Map<String, Interface> interfaces = Map.of();
    boolean running;

    /** Whether both the store and Kubernetes may have lost what it got. */
    boolean forgotten;

    /** Whether the store was lost while its Node was deleted, or had other networks. */
    boolean orphaned;

    /** Whether a user has removed its record since the last check. */
    boolean unrecorded;

    /** Whether its record was removed while it was forgotten, so that nothing remains. */
    private boolean erased;

    /** The UID and the specification of each of its networks, as it has joined them. */
    private final Map<String, String> uids = new HashMap<>();

    private final Map<String, String> specs = new HashMap<>();

    Workload(ObjectId pod, String name, String node, boolean secondary) {
      this.pod = pod;
      this.name = name;
      this.node = node;
      this.secondary = secondary;
    }

    String network() {
      return interfaces.get(FIRST).network;
    }
  }

  final Map<String, Workload> all = new LinkedHashMap<>();
  private final SimulatedApi api;

  StartedPods(SimulatedApi api) {
    this.api = api;
  }

  static ObjectId networkId(String name) {
    return id(name.contains("/") ? ObjectKind.NETWORK : ObjectKind.CLUSTER_NETWORK, name);
  }

  /** Returns the running pods that have all their ports. */
  List<Workload> working() {
    return all.values().stream()
        .filter(one -> one.running && observe(one).keySet().containsAll(one.interfaces.keySet()))
        .filter(one -> hasNode(one.node) && !one.forgotten)
        .toList();
  }

  /** Notes the pods for which the objects alone no longer show what they got. */
  void storeIsLost() {
    for (var one : all.values()) {
      one.orphaned |= one.running && !hasNode(one.node);
      one.forgotten |=
          one.running
              && (isRenumbered(one)
                  || one.specs.entrySet().stream()
                      .anyMatch(spec -> !spec.getValue().equals(spec(spec.getKey())))
                  || isEdited(one)
                  || (!one.specs.isEmpty() && annotation(one, Pod.INTERFACES).isEmpty()));
    }
  }

  /** Judges all pods, and starts those that have their ports. */
  void check() {
    for (var one : all.values()) {
      one.uids.replaceAll(
          (network, uid) ->
              selects(network, one.pod.namespace()) ? api.uid(networkId(network)) : uid);
      one.erased |= one.forgotten && one.unrecorded;
      one.unrecorded = false;
    }
    all.values().stream().filter(one -> one.running).forEach(this::checkRunning);
    all.values().stream().filter(one -> !one.running).forEach(this::checkPending);
    var switches = new HashMap<String, String>();
    var holders = new HashSet<String>();
    for (var one : all.values()) {
      observe(one)
          .forEach(
              (suffix, got) -> {
                var row = port(one.name + suffix).orElseThrow().getLogicalSwitch();
                assertEquals(
                    switches.computeIfAbsent(row, first -> got.network),
                    got.network,
                    "the network in the switch of " + one.name + suffix);
                got.ips()
                    .forEach(ip -> assertTrue(holders.add(got.network + " " + ip), "twice " + ip));
              });
    }
  }

  /** Only a finalizer lets the object of a network outlast its deletion. */
  void checkFinalizers() {
    for (var one : working()) {
      one.interfaces.values().stream()
          .map(Interface::network)
          .filter(network -> !network.isEmpty() && spec(network).equals(one.specs.get(network)))
          .forEach(
              network -> {
                var metadata = at(api.get(networkId(network)).orElseThrow(), "metadata");
                assertTrue(
                    metadata.has("finalizers") && !metadata.getAsJsonArray("finalizers").isEmpty(),
                    network + " can be deleted under running " + one.name);
              });
    }
  }

  private void checkRunning(Workload one) {
    var now = observe(one);
    // A pod outlasts its Node or the store, but not both. A VM needs the Node of its pod.
    boolean homeless = !hasNode(one.node) && (one.orphaned || one.name.contains(":"));
    boolean excused = one.forgotten || homeless;
    one.forgotten |= homeless && (one.name.contains(":") || isEdited(one));
    one.forgotten |= one.orphaned && isRenumbered(one);
    one.orphaned &= homeless;
    // Without its record and the label, it looks like any pod of the pod network.
    boolean ordinary =
        one.erased
            && !labels(one.pod.namespace()).has(Namespace.ISOLATED)
            && now.containsKey(FIRST)
            && now.get(FIRST).network.isEmpty();
    one.interfaces.forEach(
        (suffix, got) -> {
          var port = one.name + suffix;
          if (!now.containsKey(suffix)) {
            assertTrue(excused, "running " + port + " has lost its port");
            // Without its record, a further interface may as well be that of another plugin.
            boolean traceless =
                suffix.equals(PROBES) ? ordinary : one.erased && !suffix.equals(FIRST);
            assertTrue(
                hasEvent(one) || traceless, "running " + port + " has neither a port nor an event");
          } else if (!one.forgotten) {
            assertEquals(got, now.get(suffix), "the interface of running " + port);
          } else if (!one.specs.isEmpty() && !one.erased) {
            // Only the lost store had the former gateway of a fixed address.
            boolean unknowable = isRenumbered(one) && got.ips().equals(now.get(suffix).ips());
            assertTrue(
                got.equals(now.get(suffix))
                    || (got.network.isEmpty() && (hasEvent(one) || unknowable)),
                () -> "running " + port + " has moved to " + now.get(suffix));
          }
        });
  }

  private void checkPending(Workload one) {
    var now = observe(one);
    now.forEach(
        (suffix, got) -> {
          var before = one.interfaces.get(suffix);
          if (!suffix.equals(PROBES) && (before == null || !before.network.equals(got.network))) {
            checkAdmission(one, got.network);
          }
        });
    one.interfaces = now;
    var first = now.get(FIRST);
    one.running =
        first != null
            && hasNode(one.node)
            && (first.network.isEmpty() || now.containsKey(PROBES) || one.name.contains(":"))
            && (!one.secondary || now.containsKey("/net1"));
    if (one.running) {
      report(one);
    } else if (hasNode(one.node) && (first == null || !one.secondary)) {
      // Multus reports a missing definition.
      assertTrue(hasEvent(one), one.name + " waits without an event");
    }
  }

  /** Writes the addresses of a pod into its status. */
  void report(Workload one) {
    var own = port(one.pod.path() + PROBES).flatMap(StartedPods::read);
    var ips = new JsonArray();
    for (var ip : own.orElse(one.interfaces.get(FIRST)).ips()) {
      var entry = new JsonObject();
      entry.addProperty("ip", ip);
      ips.add(entry);
    }
    api.edit(one.pod, pod -> at(pod, "status").add("podIPs", ips));
  }

  private void checkAdmission(Workload one, String network) {
    var namespace = one.pod.namespace();
    if (network.isEmpty()) {
      assertFalse(
          labels(namespace).has(Namespace.ISOLATED)
              || working().stream()
                  .anyMatch(
                      other ->
                          other.pod.namespace().equals(namespace) && !other.network().isEmpty()),
          "new pod " + one.name + " of a tenant is in the pod network");
      return;
    }
    var uid = api.uid(networkId(network));
    // A pending pod may have joined before the store lost its port.
    if (!one.uids.containsKey(network)) {
      assertTrue(selects(network, namespace), one.name + " is in the foreign network " + network);
      for (var other : working()) {
        assertEquals(
            uid,
            other.uids.getOrDefault(network, uid),
            one.name + " shares " + network + " with " + other.name + " of its predecessor");
      }
      one.uids.put(network, uid);
      one.specs.put(network, spec(network));
    }
  }

  private Map<String, Interface> observe(Workload one) {
    var found = new TreeMap<String, Interface>();
    Stream.of(FIRST, PROBES, "/net1")
        .forEach(
            suffix ->
                port(one.name + suffix)
                    .flatMap(StartedPods::read)
                    .ifPresent(got -> found.put(suffix, got)));
    return found;
  }

  private static Optional<Interface> read(LogicalSwitchPort port) {
    var marks = port.getExternalIdsMap();
    return Optional.ofNullable(marks.get(HostNotes.PREFIX + "pod"))
        .map(note -> JsonParser.parseString(note).getAsJsonObject())
        .map(note -> new Interface(marks.getOrDefault(KubernetesMarks.NETWORK, ""), note));
  }

  private Optional<LogicalSwitchPort> port(String name) {
    return api.traced.cluster.port(name);
  }

  private boolean hasEvent(Workload one) {
    return api.traced.cluster.reconciler().faults().stream()
        .flatMap(fault -> fault.subject().stream())
        .anyMatch(
            subject -> subject.id().equals(one.pod) && subject.uid().equals(api.uid(one.pod)));
  }

  boolean hasNode(String name) {
    return api.get(id(ObjectKind.NODE, name)).isPresent();
  }

  /** Whether the Node has other networks than those of the pod's gateways. */
  private boolean isRenumbered(Workload one) {
    var own = one.interfaces.getOrDefault(PROBES, one.interfaces.get(FIRST));
    var network = own.note.getAsJsonArray("gateways").get(0).getAsString().replaceFirst("1$", "0/");
    return own.network.isEmpty()
        && api.get(id(ObjectKind.NODE, one.node))
            .filter(node -> !node.toString().contains(network))
            .isPresent();
  }

  /** Whether neither the node, the pod nor its namespace still explains the pod's status. */
  private boolean isEdited(Workload one) {
    var ips = at(api.get(one.pod).orElseThrow(), "status").getAsJsonArray("podIPs");
    var ip = ips.get(0).getAsJsonObject().get("ip").getAsString();
    var namespace = api.get(id(ObjectKind.NAMESPACE, one.pod.namespace())).orElseThrow();
    return annotation(one, Pod.SWITCH).isPresent()
        || !(ip.startsWith("10.244.")
            || annotation(one, Pod.ADDRESSES).toString().contains(ip + ",")
            || at(namespace, "metadata", "annotations").has(Namespace.FIXED_NETWORKS));
  }

  private Optional<JsonElement> annotation(Workload one, String key) {
    return api.get(one.pod).map(pod -> at(pod, "metadata", "annotations").get(key));
  }

  private boolean selects(String network, String namespace) {
    return api.get(networkId(network))
        .filter(
            object ->
                network.contains("/")
                    ? network.startsWith(namespace + "/")
                    : labels(namespace).keySet().containsAll(selector(object)))
        .isPresent();
  }

  private static Set<String> selector(JsonObject network) {
    return at(network, "spec", "namespaceSelector", "matchLabels").keySet();
  }

  private JsonObject labels(String namespace) {
    return at(api.get(id(ObjectKind.NAMESPACE, namespace)).orElseThrow(), "metadata", "labels");
  }

  private String spec(String network) {
    var id = networkId(network);
    return api.uid(id)
        + api.get(id)
            .map(one -> network.contains("/") ? at(one, "spec") : at(one, "spec", "network"));
  }
}
