package io.heddle.framework.pipeline;

import com.google.protobuf.Message;
import io.heddle.engine.Derivation;
import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Limit;
import io.heddle.framework.flow.Punt;
import io.heddle.v1.Copp;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The limit that the Copp row of a switch or router sets for packets of a protocol to the
 * controller. It replaces the built-in one of {@link io.heddle.framework.flow.Meter}.
 *
 * @param datapath a switch or router
 */
public record ProtocolLimit(UUID datapath, Protocol protocol) {
  /** The keys of Copp:meters. */
  public enum Protocol {
    ARP,
    ARP_RESOLVE,
    BFD,
    DHCPV4_OPTS,
    DHCPV4_RELAY,
    DHCPV6_OPTS,
    DNS,
    EVENT_ELB,
    ICMP4_ERROR,
    ICMP6_ERROR,
    IGMP,
    ND_NA,
    ND_NS,
    ND_NS_RESOLVE,
    ND_RA_OPTS,
    REJECT,
    SVC_MONITOR,
    TCP_RESET;

    private final String key = name().toLowerCase(Locale.ROOT).replace('_', '-');

    /** All names, for messages. */
    public static String names() {
      return Arrays.stream(values()).map(p -> p.key).collect(Collectors.joining(", "));
    }

    public static Optional<Protocol> of(String key) {
      return Arrays.stream(values()).filter(protocol -> protocol.key.equals(key)).findFirst();
    }
  }

  /** Switches with a Copp row, mapped to it. */
  public static final Relation<UUID, UUID> OF_SWITCHES =
      users("LIMITS_OF_SWITCHES", LogicalSwitch.class);

  /** Routers with a Copp row, mapped to it. */
  public static final Relation<UUID, UUID> OF_ROUTERS =
      users("LIMITS_OF_ROUTERS", LogicalRouter.class);

  private static final Relation<UUID, UUID> ALL =
      Relation.derived("LIMITS", Derivation.all(OF_SWITCHES), Derivation.all(OF_ROUTERS));

  public static final List<Relation<?, ?>> RELATIONS = List.of(OF_SWITCHES, OF_ROUTERS, ALL);

  private static Relation<UUID, UUID> users(String name, Class<? extends Message> type) {
    return Relation.toSubjects(
        name,
        Domain.rows(Copp.class),
        (copp, network) -> network.index(type, "copp", copp.toString()).stream());
  }

  /** The limit; empty if the built-in one applies. */
  public Optional<Limit> limit(Reads network) {
    var rows = network.related(ALL, datapath);
    if (rows.isEmpty()) {
      return Optional.empty();
    }
    return rows.stream()
        .flatMap(copp -> network.get(Copp.class, copp).stream())
        .map(copp -> copp.getMetersOrDefault(protocol.key, ""))
        .flatMap(meter -> network.ask(new MeterRows.Named(meter)).limit().stream())
        .findFirst();
  }

  /**
   * Sends packets to the controller within this limit, or within the built-in one.
   *
   * @param share number of the built-in meter within the reason's meters
   */
  public Action punt(Punt reason, int share, Reads network) {
    return limit(network)
        .<Action>map(limit -> new Action.Punt(reason, limit, 0))
        .orElseGet(() -> Action.punt(reason, share));
  }
}
