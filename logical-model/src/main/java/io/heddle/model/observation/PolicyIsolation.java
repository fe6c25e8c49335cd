package io.heddle.model.observation;

import static java.util.stream.Collectors.joining;

import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortGroup;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The isolation of pods by NetworkPolicies. For each direction, one port group has all isolated
 * pods and one ACL that drops their packets. The port group of a policy's pods names the policy, so
 * that a drop can still be reported with it.
 */
public enum PolicyIsolation {
  INGRESS("ingress"),
  EGRESS("egress");

  /**
   * The key in the external_ids of a port group for the policies that isolate its pods, such as
   * "egress=shop/db,ingress=shop/closed".
   */
  public static final String POLICIES = "k8s.heddle.io/isolated-by";

  private static final int NAMED_POLICIES = 3;

  private final String word;

  PolicyIsolation(String word) {
    this.word = word;
  }

  /** The key of this direction in {@link #POLICIES}. */
  public String word() {
    return word;
  }

  /** The name of the port group. */
  public String group() {
    return "k8s_isolated_" + word;
  }

  /** The name of the ACL. */
  public String acl() {
    return word + " of isolated pods";
  }

  public static boolean isGroup(PortGroup row) {
    return Stream.of(values()).anyMatch(one -> one.group().equals(row.getName()));
  }

  /** Empty unless the row is one of the two ACLs. */
  public static Optional<PolicyIsolation> of(Row row) {
    return row.value() instanceof Acl acl && acl.containsExternalIds(RowNames.KUBERNETES)
        ? Stream.of(values()).filter(one -> one.acl().equals(acl.getName())).findFirst()
        : Optional.empty();
  }

  /**
   * Returns the row of the ACL for people: it has the names of the policies that isolate a port.
   *
   * @param groups the port's groups
   */
  public Row named(Row acl, Stream<UUID> groups, Function<UUID, Optional<PortGroup>> rows) {
    var policies =
        groups
            .flatMap(uuid -> rows.apply(uuid).stream())
            .flatMap(group -> Stream.of(group.getExternalIdsOrDefault(POLICIES, "").split(",", -1)))
            .filter(entry -> entry.startsWith(word + "="))
            .map(entry -> entry.substring(word.length() + 1))
            .sorted()
            .limit(NAMED_POLICIES)
            .collect(joining(", "));
    var renamed = acl.as(Acl.class).toBuilder().setName(policies).build();
    return policies.isEmpty() ? acl : new Row(acl.uuid(), renamed, acl.created(), acl.version());
  }

  /** The same for the port of a switch. */
  public Row named(Row acl, Optional<Row> port, Snapshot snapshot) {
    var groups =
        port.stream().flatMap(row -> row.as(LogicalSwitchPort.class).getPortGroupsList().stream());
    return named(acl, groups.map(UUID::fromString), uuid -> snapshot.get(PortGroup.class, uuid));
  }
}
