package io.heddle.framework.topology;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.model.gateway.WatchTimers;
import io.heddle.v1.NbGlobal;
import java.util.List;
import java.util.UUID;

/**
 * Options of the whole network. Queries read single options, so that a change of others does not
 * run them.
 */
public final class GlobalOptions {
  /** The values of all options. */
  public static final Relation<String, String> OPTIONS =
      new Relation<>(
          "GLOBAL_OPTIONS",
          NbGlobal.class,
          (uuid, network) ->
              network.get(NbGlobal.class, uuid).orElseThrow().getOptionsMap().entrySet().stream()
                  .map(option -> new Pair<>(option.getKey(), option.getValue()))
                  .toList());

  /** The row that requires IPsec, if it does. */
  static final Relation<Domain.Once, UUID> IPSEC =
      new Relation<>(
          "IPSEC",
          NbGlobal.class,
          (uuid, network) ->
              network.get(NbGlobal.class, uuid).orElseThrow().getIpsec()
                  ? List.of(new Pair<>(new Domain.Once(), uuid))
                  : List.of());

  private GlobalOptions() {}

  /** Whether no packet of a network may pass the underlay in clear text. */
  public static boolean requireIpsec(Reads network) {
    return !network.related(IPSEC, new Domain.Once()).isEmpty();
  }

  /**
   * @param otherwise the value if the option is not set, or neither true nor false
   */
  public static boolean isTrue(String option, boolean otherwise, Reads network) {
    return network.related(OPTIONS, option).stream()
        .findFirst()
        .map(value -> otherwise ? !value.equalsIgnoreCase("false") : value.equalsIgnoreCase("true"))
        .orElse(otherwise);
  }

  /** The timers by which hosts watch gateways. */
  public static WatchTimers timers(Reads network) {
    return WatchTimers.of(option -> network.related(OPTIONS, option).stream().findFirst());
  }
}
