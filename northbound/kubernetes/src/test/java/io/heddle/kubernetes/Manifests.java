package io.heddle.kubernetes;

import io.heddle.kubernetes.object.Fields;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Kubernetes objects for tests, as YAML. */
public final class Manifests {
  private Manifests() {}

  /** Parses a YAML list of objects. */
  public static List<Map<?, ?>> parse(String yaml) {
    var list = (List<?>) new Load(LoadSettings.builder().build()).loadFromString(yaml);
    return list.stream().<Map<?, ?>>map(object -> (Map<?, ?>) object).toList();
  }

  public static ObjectId id(Map<?, ?> object) {
    var kind =
        Stream.of(ObjectKind.values())
            .filter(one -> one.text().equals(object.get("kind")))
            .findFirst()
            .orElseThrow();
    return ObjectId.of(kind, Fields.of(object));
  }

  /**
   * @param path "NAMESPACE/NAME" or "NAME"
   * @param labels such as "app: web"
   * @param rest the fields beside the metadata
   */
  public static String object(String kind, String path, String labels, String rest) {
    var parts = path.split("/", -1);
    var namespace = parts.length > 1 ? "namespace: " + parts[0] + ", " : "";
    return "- {kind: %s, metadata: {%sname: %s, uid: uid-%s, labels: {%s}}, %s}\n"
        .formatted(kind, namespace, parts[parts.length - 1], path, labels, rest.replace('\n', ' '));
  }

  public static String namespace(String name, String labels) {
    return object("Namespace", name, labels, "spec: {}");
  }

  /** Node "nN" has the address 198.51.100.N, and the networks 10.244.N.0/24 and fd00:0:0:N::/64. */
  public static String node(int number, String labels) {
    return object(
        "Node",
        "n" + number,
        labels,
        ("spec: {podCIDRs: [10.244.%1$d.0/24, 'fd00:0:0:%1$d::/64']},"
                + " status: {addresses: [{type: InternalIP, address: 198.51.100.%1$d}]}")
            .formatted(number));
  }

  public static String pod(String path, String node, String labels) {
    return pod(path, node, labels, "");
  }

  public static String pod(String path, String node, String labels, String ports) {
    return object(
        "Pod",
        path,
        labels,
        "spec: {nodeName: " + node + ", containers: [{ports: [" + ports + "]}]}");
  }

  /** Adds an annotation to an object. */
  public static String annotated(String object, String key, String value) {
    var prepared =
        object.contains("annotations: {")
            ? object
            : object.replace("metadata: {", "metadata: {annotations: {}, ");
    return prepared.replace(
        "annotations: {", "annotations: {" + key + ": '" + value.replace('\'', '"') + "', ");
  }

  public static String policy(String path, String spec) {
    return object("NetworkPolicy", path, "", "spec: {" + spec + "}");
  }

  public static String clusterPolicy(String name, String spec) {
    return object("ClusterNetworkPolicy", name, "", "spec: {" + spec + "}");
  }

  public static String service(String path, String spec) {
    return object("Service", path, "", "spec: {" + spec + "}");
  }

  /** A slice whose back ends serve the service's TCP port without a name on port 8080. */
  public static String slice(String service, String... endpoints) {
    var name = service.substring(service.indexOf('/') + 1);
    return object(
        "EndpointSlice",
        service + "-slice",
        "kubernetes.io/service-name: " + name,
        "ports: [{port: 8080}], endpoints: [" + String.join(", ", endpoints) + "]");
  }

  /** The namespace "shop", the service networks, and two nodes in the zones "a" and "b". */
  public static String twoNodes() {
    return namespace("shop", "")
        + object("ServiceCIDR", "kubernetes", "", "spec: {cidrs: [10.96.0.0/16, 'fd00:96::/112']}")
        + node(1, "topology.kubernetes.io/zone: a")
        + node(2, "topology.kubernetes.io/zone: b");
  }

  /** A network of a namespace, or with a bare name one for the namespaces with this label. */
  public static String network(String path, String topology, String config) {
    var spec =
        "{topology: %s, %s: {%s}}".formatted(topology, topology.toLowerCase(Locale.ROOT), config);
    return path.contains("/")
        ? object("UserDefinedNetwork", path, "", "spec: " + spec)
        : object(
            "ClusterUserDefinedNetwork",
            path,
            "",
            "spec: {namespaceSelector: {matchLabels: {" + path + ": ''}}, network: " + spec + "}");
  }

  /** A namespace with the primary network "net", which has 10.0.0.0/16 and fd10::/60. */
  public static String tenant(String name, String topology) {
    var subnets =
        topology.equals("Layer2")
            ? "[10.0.0.0/16, 'fd10::/60']"
            : "[{cidr: 10.0.0.0/16}, {cidr: 'fd10::/60'}]";
    return namespace(name, "k8s.ovn.org/primary-user-defined-network: ''")
        + network(name + "/net", topology, "role: Primary, subnets: " + subnets);
  }
}
