package io.heddle.model.bgp;

import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The options {@code dynamic-routing*} of a router, or of one of its ports (ovn-nb(5)).
 *
 * @param vrf empty for the default one
 * @param words the elements of {@code dynamic-routing-redistribute}
 */
public record RoutingOptions(String vrf, List<String> words, boolean localOnly, boolean learns) {
  /** The option that turns BGP on, and the beginning of all others. */
  public static final String ENABLED = "dynamic-routing";

  public static final String REDISTRIBUTE = ENABLED + "-redistribute";

  private static final String LOCAL_ONLY = REDISTRIBUTE + "-local-only";
  private static final String NO_LEARNING = ENABLED + "-no-learning";

  /** Empty if the router does not take part. */
  public static Optional<RoutingOptions> of(LogicalRouter router) {
    var options = router.getOptionsMap();
    if (!flag(options, ENABLED, false) || (router.hasEnabled() && !router.getEnabled())) {
      return Optional.empty();
    }
    var id = options.getOrDefault(ENABLED + "-vrf-id", "");
    var vrf = options.getOrDefault(ENABLED + "-vrf-name", id.isEmpty() ? "" : "ovnvrf" + id);
    return Optional.of(new RoutingOptions(vrf, List.of(), false, true).with(options));
  }

  /** Whether the options of a route, NAT rule or load balancer allow announcing it. */
  public static boolean advertises(Map<String, String> options) {
    return flag(options, ENABLED + "-advertise", true);
  }

  /** The options at a port of this router. */
  public RoutingOptions at(LogicalRouterPort port) {
    return with(port.getOptionsMap());
  }

  public boolean announces(RouteKind kind) {
    return words.contains(kind.text());
  }

  private RoutingOptions with(Map<String, String> options) {
    var named =
        Optional.ofNullable(options.get(REDISTRIBUTE))
            .map(
                text ->
                    Arrays.stream(text.split(",", -1))
                        .map(String::strip)
                        .filter(word -> !word.isEmpty())
                        .toList());
    return new RoutingOptions(
        vrf,
        named.orElse(words),
        flag(options, LOCAL_ONLY, localOnly),
        !flag(options, NO_LEARNING, !learns));
  }

  private static boolean flag(Map<String, String> options, String key, boolean otherwise) {
    var value = options.getOrDefault(key, "");
    return otherwise ? !value.equalsIgnoreCase("false") : value.equalsIgnoreCase("true");
  }
}
