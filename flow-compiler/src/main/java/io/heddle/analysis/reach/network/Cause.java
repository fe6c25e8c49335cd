package io.heddle.analysis.reach.network;

import com.google.common.base.Ascii;
import com.google.protobuf.Message;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Reads;
import io.heddle.model.schema.ExternalIds;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import io.heddle.model.schema.Schema;
import io.heddle.v1.Acl;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.Nat;
import io.heddle.v1.PortGroup;
import io.heddle.v1.RowId;
import io.heddle.v1.StaticRoute;
import java.util.UUID;

/**
 * What a row does with one packet.
 *
 * @param text a clause such as "ACL web drops it"
 */
public record Cause(Role role, RowIdentity row, String text) {
  public enum Role {
    /** A rule lets the packet pass. */
    ACCEPTS,
    /** The packet passes, or is translated. */
    CARRIES,
    /** It enters a router by this port. */
    ENTERS,
    /** This port receives it. */
    RECEIVES,
    DROPS,
    /** The analysis does not know what happens to it. */
    DOUBTS
  }

  /** Maximum number of characters of a match in a text. */
  private static final int QUOTED = 60;

  public static RowIdentity row(Class<? extends Message> type, UUID uuid) {
    return new RowIdentity(Schema.rows().kind(type), uuid);
  }

  /**
   * @param verb what the row does, such as "drops it"
   */
  public static Cause of(Role role, RowIdentity row, String verb, Reads network) {
    return new Cause(
        role, row, name(network.row(row.kind(), row.uuid()).orElseThrow()) + " " + verb);
  }

  /** The role of a condition for one packet: the given one if the packet passes. */
  public static Role role(Estimate passing, PacketSet packet, Role passes) {
    if (packet.within(passing.sure())) {
      return passes;
    }
    return packet.overlaps(passing.possible()) ? Role.DOUBTS : Role.DROPS;
  }

  Cause as(Role other) {
    return new Cause(other, row, text);
  }

  public static RowId id(RowIdentity row) {
    return RowId.newBuilder().setKind(row.kind().name()).setUuid(row.uuid().toString()).build();
  }

  /** A row's name for people, with its kind. */
  public static String name(Row row) {
    var value = row.value();
    if (value instanceof Acl acl) {
      return "ACL " + name(acl);
    } else if (value instanceof LogicalRouterPolicy policy) {
      return "policy " + policy.getPriority() + " " + quoted(policy.getMatch());
    } else if (value instanceof StaticRoute route) {
      return "route " + route.getIpPrefix() + " via " + route.getNexthop();
    } else if (value instanceof DhcpOptions options) {
      return "DHCP for " + options.getCidr();
    } else if (value instanceof Nat nat) {
      return String.join(" ", "NAT", nat.getType(), nat.getExternalIp(), nat.getLogicalIp());
    } else if (value instanceof PortGroup group && group.containsExternalIds(ExternalIds.GROUP)) {
      return "group " + group.getExternalIdsOrThrow(ExternalIds.GROUP);
    } else if (value instanceof PortGroup group && group.containsExternalIds(ExternalIds.NETWORK)) {
      return "network " + group.getExternalIdsOrThrow(ExternalIds.NETWORK);
    }
    var kind =
        switch (row.kind().name()) {
          case "LogicalSwitch" -> "switch";
          case "LogicalSwitchPort" -> "port";
          case "LogicalRouter" -> "router";
          case "LogicalRouterPort" -> "router port";
          case "LoadBalancer" -> "load balancer";
          case "PortGroup" -> "group";
          case "AddressSet" -> "address set";

          default -> row.kind().name();
        };
    return kind + " " + row.name();
  }

  /** An ACL's name or, if it has none, its columns in the order of ovn-nbctl. */
  public static String name(Acl acl) {
    return acl.getName().isEmpty()
        ? "%s %d %s %s"
            .formatted(
                acl.getDirection(), acl.getPriority(), quoted(acl.getMatch()), acl.getAction())
        : acl.getName();
  }

  public static String quoted(String match) {
    return "(" + Ascii.truncate(match, QUOTED, "…") + ")";
  }
}
