package io.heddle.it.neutral;

import io.heddle.v1.Acl;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Mirror;
import io.heddle.v1.MirrorPort;
import io.heddle.v1.PortGroup;
import java.util.List;
import java.util.function.Consumer;

/**
 * The options that change no packet's fate. Each applies to all rows that can have it, unless a row
 * has its own value. {@code other-options.txt} lists the schema's remaining keys.
 */
enum NeutralOption {
  OBSERVATION(
      rows -> rows.global("observe=true", "observe_rate=1000"),
      "NbGlobal observe",
      "NbGlobal observe_rate"),

  RANDOM_OBSERVATION(
      rows -> {
        rows.global("observe_one_in=4");
        rows.entries(LogicalSwitch.class, "other_config", "observe=true");
      },
      "NbGlobal observe_one_in",
      "LogicalSwitch observe"),

  DROP_SAMPLES(
      rows -> rows.global("debug_drop_collector_set=7", "debug_drop_domain_id=1"),
      "NbGlobal debug_drop_collector_set",
      "NbGlobal debug_drop_domain_id"),

  LOGS_AND_COUNTERS(
      rows -> {
        rows.each(Acl.class, acl -> !acl.getLog(), "log=true");
        rows.entries(Acl.class, "options", "log-related=true");
        rows.entries(LogicalSwitch.class, "other_config", "count_routers=true");
      },
      "Acl log-related",
      "LogicalSwitch count_routers"),

  /** Limits that no test reaches. */
  RATE_LIMITS(
      rows -> {
        rows.qos("bandwidth", "rate=4000000", "burst=4000000");
        rows.entries(
            LogicalSwitchPort.class,
            "options",
            "qos_max_rate=4000000000",
            "qos_min_rate=1000000",
            "qos_burst=4000000000");
      },
      "LogicalSwitchPort qos_max_rate",
      "LogicalSwitchPort qos_min_rate",
      "LogicalSwitchPort qos_burst"),

  /** Neutral unless a rule matches the DSCP. */
  DSCP(rows -> rows.qos("action", "dscp=10")),

  MIRRORS(NeutralOption::mirror),

  CAPTURES(Watching::capture),
  /** An MTU that all packets fit. */
  GATEWAY_MTU(
      rows ->
          rows.entries(
              LogicalRouterPort.class,
              "options",
              "gateway_mtu=10000",
              "gateway_mtu_bypass=udp.dst==8080"),
      "LogicalRouterPort gateway_mtu",
      "LogicalRouterPort gateway_mtu_bypass"),

  /** A connection may take another of equal next hops, but then keeps to it. */
  DATAPATH_HASH(rows -> rows.global("ecmp_dp_hash=true"), "NbGlobal ecmp_dp_hash"),

  /** Neutral while no gateway has lost its connections. */
  SEARCHES(
      rows -> {
        rows.global("search_connections=true");
        rows.entries(LogicalRouter.class, "options", "search_connections=true");
      },
      "NbGlobal search_connections",
      "LogicalRouter search_connections"),

  /** Neutral for valid packets of ports whose ACLs accept replies. */
  UNTRACKED_PORTS(NeutralOption::untrack, "NbGlobal untracked_port_groups");

  /** The interface of each host that gets the mirror's copies. */
  static final String SINK = "tap-neutral";

  private static final String NAME = "neutral";

  @SuppressWarnings("ImmutableEnumChecker") // The lambdas have no state.
  private final Consumer<RowEdits> edits;

  private final String keys;

  /**
   * @param keys the keys of the schema that it sets, each after its kind
   */
  NeutralOption(Consumer<RowEdits> edits, String... keys) {
    this.edits = edits;
    this.keys = String.join("\n", keys);
  }

  List<String> keys() {
    return keys.lines().toList();
  }

  /** Adds what the rows lack. Some edits become possible only after the others. */
  void addTo(RowEdits rows) {
    edits.accept(rows);
  }

  private static void mirror(RowEdits rows) {
    var sinks = rows.all(MirrorPort.class, port -> port.getMirrorId().equals(NAME)).values();
    for (var host : rows.all(Chassis.class, any -> true).keySet()) {
      if (sinks.stream().noneMatch(port -> port.getChassis().equals(host))) {
        rows.create(
            "MirrorPort chassis=%s mirror_id=%s interface=%s ofport=900"
                .formatted(host, NAME, SINK));
      }
    }
    rows.one(
            Mirror.class,
            mirror -> mirror.getName().equals(NAME),
            "name=" + NAME + " type=local filter=both sink=" + NAME)
        .ifPresent(
            mirror ->
                rows.each(
                    LogicalSwitchPort.class,
                    port -> !port.getMirrorRulesList().contains(mirror),
                    "mirror_rules=" + mirror));
  }

  private static void untrack(RowEdits rows) {
    rows.global("untracked_port_groups=" + NAME);
    rows.one(PortGroup.class, group -> group.getName().equals(NAME), "name=" + NAME)
        .ifPresent(
            group ->
                rows.each(
                    LogicalSwitchPort.class,
                    port -> rows.acceptsReplies(port) && !port.getPortGroupsList().contains(group),
                    "port_groups=" + group));
  }
}
