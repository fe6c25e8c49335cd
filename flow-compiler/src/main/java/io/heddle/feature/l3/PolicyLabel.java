package io.heddle.feature.l3;

import io.heddle.engine.Reads;
import io.heddle.framework.topology.Routing;
import io.heddle.v1.LogicalRouterPolicy;
import java.util.UUID;

/** The label of a router's policy in messages: "r1 100 ip4.src == 10.0.0.0/8". */
public final class PolicyLabel {
  private static final int SHOWN = 60;

  private PolicyLabel() {}

  public static String of(UUID policy, Reads network) {
    var row = network.get(LogicalRouterPolicy.class, policy).orElseThrow();
    var router = network.ask(new Routing.RouterName(UUID.fromString(row.getLogicalRouter())));
    var match = row.getMatch().replaceAll("\\s+", " ");
    var shown = match.length() > SHOWN ? match.substring(0, SHOWN) + "…" : match;
    return router + " " + row.getPriority() + " " + shown;
  }
}
