package io.heddle.kubernetes.tenant;

import com.google.common.base.Splitter;
import io.heddle.kubernetes.object.TenantNetwork;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The conditions that record a network's namespaces, link address and gateways. They outlast the
 * loss of the store. Unlike annotations, tenants cannot write them, and unlike further fields of
 * the status, ovn-kubernetes' CRDs keep them.
 */
final class NetworkConditions {
  static final String IN_USE = "InUse";
  static final String GATEWAYS = "GatewaysAssigned";
  static final String UNUSED = "No pod uses the network";

  /** The most namespaces in a condition. Kubernetes limits a message to 32,768 characters. */
  static final int NAMESPACES = 500;

  private static final int IN_FAULTS = 3;
  private static final String USERS = "Namespaces with pods: ";
  private static final Pattern PLACEMENT = Pattern.compile("Link address: (\\S+); gateways: (.*)");
  private static final Splitter LIST = Splitter.on(", ").omitEmptyStrings();

  /** The recorded link address and gateways, the active one first. */
  record Recorded(Address link, List<String> gateways) {}

  private NetworkConditions() {}

  static String users(Collection<String> namespaces) {
    return namespaces.isEmpty()
        ? UNUSED
        : namespaces.stream().limit(NAMESPACES).collect(Collectors.joining(", ", USERS, ""));
  }

  static List<String> users(TenantNetwork network) {
    var message = network.conditions().getOrDefault(IN_USE, "");
    return message.startsWith(USERS)
        ? LIST.splitToList(message.substring(USERS.length()))
        : List.of();
  }

  static String placement(Address link, List<String> gateways) {
    return "Link address: " + link + "; gateways: " + String.join(", ", gateways);
  }

  static Optional<Recorded> placement(TenantNetwork network) {
    var found = PLACEMENT.matcher(network.conditions().getOrDefault(GATEWAYS, ""));
    return found.matches()
        ? AddressText.address(found.group(1))
            .map(link -> new Recorded(link, LIST.splitToList(found.group(2))))
        : Optional.empty();
  }

  /** Names a few namespaces, for a fault. */
  static String some(Collection<String> namespaces) {
    return namespaces.stream().sorted().limit(IN_FAULTS).collect(Collectors.joining(", "))
        + (namespaces.size() > IN_FAULTS ? " and others" : "");
  }
}
