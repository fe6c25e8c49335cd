package io.heddle.northbound.client.everyday;

import io.heddle.client.ResourceClient;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.resource.rule.Rule;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.view.SafeText;
import io.heddle.v1.Acl;
import io.heddle.v1.FloatingResource;
import io.heddle.v1.GroupResource;
import io.heddle.v1.NetworkResource;
import io.heddle.v1.NetworkRoute;
import io.heddle.v1.PortResource;
import io.heddle.v1.Resource;
import io.heddle.v1.RuleResource;
import io.heddle.v1.ServiceResource;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Answers what applies to one VM. */
@Command(
    name = "show",
    description = "Shows a port with its addresses, rules, services and guards.",
    abbreviateSynopsis = true)
final class ShowPort extends Subcommand {
  @Parameters(paramLabel = "NAME", description = "the name of the port")
  private String name;

  @Override
  public Integer call() {
    try (var client = connect()) {
      var api = client.resources();
      var found = api.get(Resource.newBuilder().setPort(PortResource.newBuilder().setName(name)));
      var port = found.getPort();
      var network =
          api.get(
                  Resource.newBuilder()
                      .setNetwork(NetworkResource.newBuilder().setName(port.getNetwork())))
              .getNetwork();
      var groups =
          all(api, Resource.Builder::getGroupBuilder, Resource::getGroup)
              .filter(group -> group.getPortsList().contains(name))
              .map(GroupResource::getName)
              .toList();
      var names =
          Stream.concat(Stream.of(name, port.getNetwork()), groups.stream())
              .collect(Collectors.toSet());
      print(
          "port",
          Stream.of(
              name
                  + ", "
                  + (port.getUp() ? "up" : "down")
                  + (port.getHostsCount() == 0
                      ? ""
                      : " on " + Listing.words(port.getHostsList()))));
      print("owner", Stream.of(found.getOwner()));
      printSettings(port, network);
      print("groups", Stream.of(Listing.words(groups)));
      print(
          "floating IPs",
          all(api, Resource.Builder::getFloatingBuilder, Resource::getFloating)
              .filter(
                  one ->
                      one.getPort().equals(name)
                          || port.getVirtualIpsList().stream()
                              .anyMatch(
                                  shared -> one.getPort().equals(port.getNetwork() + "/" + shared)))
              .map(FloatingResource::getAddress));
      print(
          "backend of",
          all(api, Resource.Builder::getServiceBuilder, Resource::getService)
              .flatMap(this::backends));
      print(
          "peers",
          all(api, Resource.Builder::getNetworkBuilder, Resource::getNetwork)
              .filter(
                  other ->
                      network.getPeersList().contains(other.getName())
                          || other.getPeersList().contains(network.getName()))
              .map(NetworkResource::getName));
      var rules =
          api.list(Resource.newBuilder().setRule(RuleResource.getDefaultInstance())).stream()
              .map(Resource::getRule)
              .toList();
      print("incoming", rules(rules, names, false));
      print("outgoing", rules(rules, names, true));
      print(
          "guards",
          all(api, Resource.Builder::getGuardBuilder, Resource::getGuard)
              .filter(guard -> names.contains(guard.getFrom()) || names.contains(guard.getTo()))
              .map(
                  guard ->
                      "%s %s %s%s (%s)"
                          .formatted(
                              guard.getFrom(),
                              guard.getRule(),
                              guard.getTo(),
                              guard.getProtocol().equals("all")
                                  ? ""
                                  : " on " + (guard.getProtocol() + " " + guard.getPorts()).strip(),
                              guard.getName())));
    }
    return 0;
  }

  private static <R> Stream<R> all(
      ResourceClient api, Consumer<Resource.Builder> kind, Function<Resource, R> content) {
    var selection = Resource.newBuilder();
    kind.accept(selection);
    return api.list(selection).stream().map(content);
  }

  private void printSettings(PortResource port, NetworkResource network) {
    var way =
        network.hasVlan()
            ? "VLAN " + network.getVlan() + " of " + network.getUplink()
            : network.getRouter().isEmpty()
                ? "no router"
                : "router "
                    + network.getRouter()
                    + (network.getUplink().isEmpty() ? "" : ", uplink " + network.getUplink());
    print("network", Stream.of(network.getName() + ", " + way));
    print("iface-id", Stream.of(port.getIfaceId()));
    print(
        "addresses",
        Stream.of(
            Listing.words(
                Stream.of(
                        List.of(port.getMac()),
                        port.getAddressesList(),
                        port.getFurtherAddressesList())
                    .flatMap(List::stream)
                    .toList())));
    print("port security", Stream.of(port.getPortSecurity() ? "on" : "off"));
    print("virtual IPs", port.getVirtualIpsList().stream());
    print(
        "DNS name",
        Stream.of(
            network.hasDomain() ? name.toLowerCase(Locale.ROOT) + "." + network.getDomain() : ""));
    print(
        "sends at most",
        Stream.of(
            port.hasEgressKbps()
                ? Integer.toUnsignedString(port.getEgressKbps()) + " kbit/s"
                : ""));
    print(
        "gets at most",
        Stream.of(
            port.hasIngressKbps()
                ? Integer.toUnsignedString(port.getIngressKbps()) + " kbit/s"
                : ""));
    print(
        "next hop for",
        network.getRoutesList().stream()
            .filter(
                route ->
                    route.getVia().equals(name)
                        || Stream.of(
                                port.getAddressesList(),
                                port.getFurtherAddressesList(),
                                port.getVirtualIpsList())
                            .anyMatch(own -> own.contains(route.getVia())))
            .map(NetworkRoute::getTo));
  }

  private Stream<String> backends(ServiceResource service) {
    return service.getBackendsList().stream()
        .filter(backend -> backend.split(":", 2)[0].equals(name))
        .map(
            backend ->
                "%s at %s%s"
                    .formatted(
                        service.getName(),
                        Listing.words(service.getVipsMap().keySet()),
                        service.containsHealth(backend)
                            ? ", " + service.getHealthOrThrow(backend)
                            : ""));
  }

  /**
   * One line for each other end, in the order in which they decide.
   *
   * @param names those of the port, its groups and its network
   */
  private static Stream<String> rules(
      List<RuleResource> rules, Set<String> names, boolean outgoing) {
    record Line(RuleResource rule, Acl acl) {}
    var lines =
        rules.stream()
            .filter(rule -> rule.hasTo() == outgoing)
            .flatMap(
                rule ->
                    rule.getAclsList().stream()
                        .filter(acl -> names.contains(target(acl)))
                        .map(acl -> new Line(rule, acl)))
            .sorted(Comparator.comparingInt(line -> -line.acl.getPriority()))
            .toList();
    var texts =
        lines.stream()
            .map(
                line ->
                    "%s %s %s %s (rule %s%s)"
                        .formatted(
                            line.rule.getVerdict(),
                            (line.rule.getProtocol() + " " + line.rule.getPorts()).strip(),
                            outgoing ? "to" : "from",
                            line.acl.getExternalIdsOrDefault(Rule.PEER, "any"),
                            line.rule.getName(),
                            line.rule.getLog() ? ", logged" : ""))
            .distinct();
    boolean decided = lines.stream().anyMatch(line -> Rule.matchesAll(line.acl));
    boolean closed = lines.stream().anyMatch(line -> line.rule.getVerdict().equals("allow"));
    return Stream.concat(
        texts,
        Stream.of(
            decided ? "" : (closed ? "deny" : "allow") + (lines.isEmpty() ? " all" : " the rest")));
  }

  private static String target(Acl acl) {
    return Stream.of(Mark.PORT, Mark.GROUP, Mark.NETWORK)
        .map(mark -> acl.getExternalIdsOrDefault(mark.key(), ""))
        .filter(own -> !own.isEmpty())
        .findFirst()
        .orElse("");
  }

  private void print(String heading, Stream<String> values) {
    var first = heading;
    for (var value : values.filter(own -> !own.isEmpty()).toList()) {
      out().printf("%-14s %s%n", first, SafeText.oneLine(value));
      first = "";
    }
  }
}
