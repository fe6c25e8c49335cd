package io.heddle.framework.rule;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Family;
import io.heddle.framework.topology.Endpoint;
import io.heddle.framework.topology.Topology.ChassisName;
import io.heddle.model.gateway.GatewayChoice;
import io.heddle.v1.Chassis;
import io.heddle.v1.ChassisTemplateVar;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LogicalRouterPort;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Variables such as {@code ^address}, which have another value on each chassis, in the rows of load
 * balancers and in the matches of access rules.
 */
public final class Templates {
  private static final String TEMPLATE = "template";
  private static final String FAMILY = "address-family";

  private static final Pattern VARIABLE = Pattern.compile("\\^([^\\s:,^\\[\\]]+)");

  /** A quoted text, or a variable outside of these. */
  private static final Pattern IN_MATCH =
      Pattern.compile("\"[^\"\\\\]*+(?:\\\\.[^\"\\\\]*+)*+\"|\\^([A-Za-z_.][A-Za-z0-9_.]*)");

  private Templates() {}

  /** Whether a match contains variables. */
  public static boolean isMatch(String match) {
    return match.indexOf('^') >= 0
        && IN_MATCH.matcher(match).results().anyMatch(found -> found.group(1) != null);
  }

  /**
   * Replaces the variables of a match with their values on a chassis.
   *
   * @param missing receives the variables without a value, which stay in the text
   */
  public static String match(String match, UUID chassis, Reads network, Set<String> missing) {
    var variables = network.ask(new VariablesOf(chassis));
    return IN_MATCH
        .matcher(match)
        .replaceAll(
            found -> {
              var value = found.group(1) == null ? found.group() : variables.get(found.group(1));
              if (value == null) {
                missing.add(found.group());
              }
              return Matcher.quoteReplacement(value == null ? found.group() : value);
            });
  }

  /** Whether a load balancer has variables, so that its services differ between chassis. */
  public static boolean is(LoadBalancer row) {
    return row.getOptionsOrDefault(TEMPLATE, "").equalsIgnoreCase("true");
  }

  /**
   * The services of a template on a chassis, without those that contain unknown variables.
   *
   * @param variables the values there; empty to get only the faults that are the same everywhere
   */
  public static Map<String, String> vips(
      LoadBalancer row, Optional<Map<String, String>> variables, List<String> faults) {
    if (family(row).isEmpty()) {
      faults.add("options:" + FAMILY + " is neither \"ipv4\" nor \"ipv6\"; set one of them");
      return Map.of();
    }
    return variables.map(values -> expanded(row, values, faults)).orElse(Map.of());
  }

  private static Map<String, String> expanded(
      LoadBalancer row, Map<String, String> variables, List<String> faults) {
    var vips = new TreeMap<String, String>();
    var unknown = new LinkedHashSet<String>();
    new TreeMap<>(row.getVipsMap())
        .forEach(
            (service, backends) -> {
              var missing = new LinkedHashSet<String>();
              var here = expand(service, variables, missing);
              var there = expand(backends, variables, missing);
              unknown.addAll(missing);
              if (missing.isEmpty() && vips.putIfAbsent(here, there) != null) {
                faults.add("vips contain " + here + " twice; remove one");
              }
            });
    unknown.forEach(
        name ->
            faults.add(
                "variable " + name + " has no value; set it in the chassis' ChassisTemplateVar"));
    return vips;
  }

  /** A text in the row of a load balancer; empty if it contains a variable without a value. */
  public static Optional<String> value(
      LoadBalancer row, String text, Map<String, String> variables) {
    var missing = new LinkedHashSet<String>();
    var value = is(row) ? expand(text, variables, missing) : text;
    return missing.isEmpty() ? Optional.of(value) : Optional.empty();
  }

  /** Whether a service has the template's IP version. */
  public static boolean allows(LoadBalancer row, Endpoint service, List<String> faults) {
    var family = family(row).orElseThrow();
    boolean allowed = Family.of(service.ip()) == family;
    if (!allowed) {
      var expected = family == Family.IPV4 ? "an IPv4" : "an IPv6";
      faults.add(
          service + " is not " + expected + " address; set one, or change options:" + FAMILY);
    }
    return allowed;
  }

  /** The IP version of a template's services; empty if the row does not contain a valid one. */
  private static Optional<Family> family(LoadBalancer row) {
    return switch (row.getOptionsOrDefault(FAMILY, "ipv4")) {
      case "ipv4" -> Optional.of(Family.IPV4);
      case "ipv6" -> Optional.of(Family.IPV6);
      default -> Optional.empty();
    };
  }

  /** The chassis that can be the gateway of a router. */
  public static Stream<UUID> gateways(UUID router, Reads network) {
    return network.index(LogicalRouterPort.class, "logical_router", router.toString()).stream()
        .flatMap(
            port -> {
              var row = network.get(LogicalRouterPort.class, port).orElseThrow();
              return GatewayChoice.of(port, row, network).candidates().stream();
            })
        .distinct()
        .flatMap(name -> network.index(Chassis.class, "name", name).stream());
  }

  /** The values of variables on a chassis. */
  public record VariablesOf(UUID chassis) implements Query<Map<String, String>> {
    @Override
    public Map<String, String> answer(Reads network) {
      var name = network.ask(new ChassisName(chassis));
      return network.index(ChassisTemplateVar.class, "chassis", name).stream()
          .findFirst()
          .map(uuid -> network.get(ChassisTemplateVar.class, uuid).orElseThrow().getVariablesMap())
          .orElse(Map.of());
    }
  }

  /**
   * Replaces the variables of a text. IPv6 addresses get brackets if a port follows.
   *
   * @param missing receives the variables without a value
   */
  private static String expand(String text, Map<String, String> variables, Set<String> missing) {
    return VARIABLE
        .matcher(text)
        .replaceAll(
            found -> {
              var value = variables.get(found.group(1));
              if (value == null) {
                missing.add(found.group());
                return "";
              }
              boolean port = text.startsWith(":", found.end());
              boolean bare = value.indexOf(':') >= 0 && !value.startsWith("[");
              return Matcher.quoteReplacement(port && bare ? "[" + value + "]" : value);
            });
  }
}
