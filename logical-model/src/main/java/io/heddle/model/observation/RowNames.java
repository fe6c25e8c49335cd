package io.heddle.model.observation;

import io.heddle.model.schema.Row;
import io.heddle.v1.Acl;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.Encap;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.NamedRow;
import io.heddle.v1.Nat;
import io.heddle.v1.NbGlobal;
import io.heddle.v1.PortBinding;
import io.heddle.v1.ResolvedAddress;
import io.heddle.v1.ResolvedAlias;
import io.heddle.v1.StaticRoute;

/** Names rows for people, also those without a name. */
public final class RowNames {
  /** Longest description, in characters. Matches can have a million. */
  private static final int LONGEST = 120;

  /** Marks the rows of the Kubernetes watcher in external_ids. */
  static final String KUBERNETES = "k8s.heddle.io/owner";

  private RowNames() {}

  public static NamedRow of(Row row) {
    return NamedRow.newBuilder()
        .setKind(row.kind().name())
        .setUuid(row.uuid().toString())
        .setName(name(row))
        .build();
  }

  /** The row's name, or else what it does, or else its UUID. */
  public static String name(Row row) {
    return row.kind().nameOf(row.value()).orElseGet(() -> shortened(description(row)));
  }

  /** Whether it is the port of a pod, whose name is "NAMESPACE/NAME". */
  public static boolean isPod(LogicalSwitchPort port) {
    return port.containsExternalIds(KUBERNETES)
        && port.getName().contains("/")
        && !port.getName().startsWith("k8s.");
  }

  private static String description(Row row) {
    if (row.value() instanceof Acl acl) {
      return acl.getName().isEmpty() ? acl.getAction() + " " + acl.getMatch() : acl.getName();
    } else if (row.value() instanceof LogicalRouterPolicy policy) {
      return policy.getAction() + " " + policy.getMatch();
    } else if (row.value() instanceof StaticRoute route) {
      return route.getIpPrefix() + " via " + route.getNexthop();
    } else if (row.value() instanceof Nat nat) {
      return nat.getType() + " " + nat.getLogicalIp() + " as " + nat.getExternalIp();
    } else if (row.value() instanceof DhcpOptions options) {
      return options.getCidr();
    } else if (row.value() instanceof PortBinding binding) {
      return binding.getLogicalPort();
    } else if (row.value() instanceof ResolvedAddress address) {
      return address.getDomain() + " " + address.getIp();
    } else if (row.value() instanceof ResolvedAlias alias) {
      return alias.getDomain() + " " + alias.getTarget();
    } else if (row.value() instanceof Encap encap) {
      return encap.getType() + " " + encap.getIp();
    }
    return row.value() instanceof NbGlobal ? "global options" : row.uuid().toString();
  }

  private static String shortened(String text) {
    return text.length() <= LONGEST ? text : text.substring(0, LONGEST - 1) + "…";
  }
}
