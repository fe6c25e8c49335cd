package io.heddle.northbound.client.everyday;

import io.heddle.model.net.Address;
import io.heddle.northbound.command.CommandFailure;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerGroup;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for load balancers. */
@Command(
    name = "service",
    description = {
      "Adds, lists and removes services, which distribute connections among ports.",
      "\"heddlectl service COMMAND --help\" explains each command."
    },
    mixinStandardHelpOptions = true,
    addMethodSubcommands = false,
    subcommands = {
      ServiceCommand.Add.class,
      ServiceCommand.Replace.class,
      ServiceCommand.Show.class,
      ServiceCommand.Remove.class
    })
public final class ServiceCommand {
  @Command(
      name = "add",
      description = "Adds a service to the router of its back ends, and to all its networks.")
  static final class Add extends Change {
    @Parameters(index = "0", paramLabel = "NAME", description = "the name of the service")
    private String name;

    @Parameters(index = "1", paramLabel = "NUMBER", description = "its TCP or UDP port")
    private String number;

    @Parameters(index = "2..*", arity = "1..*", paramLabel = "BACKEND", description = Backends.HELP)
    private List<String> words;

    @Option(
        names = "--address",
        paramLabel = "ADDRESS",
        description =
            "an address in a network of the router, or of the uplink's pool (default: the pool's lowest free one)")
    private Optional<String> wanted;

    @Option(names = "--ipv6", description = "without --address, take an IPv6 address")
    private boolean ipv6;

    @Option(names = "--udp", description = "UDP instead of TCP")
    private boolean udp;

    @Override
    void draft(Rows rows, Draft draft) {
      Mark.SERVICE.checkName(name);
      int port = Addresses.portNumber(number);
      var backends = Backends.read(rows, words);
      var router = Router.read(rows, backends.router());
      var others =
          rows.marked(LoadBalancer.class, Mark.ROUTER, router.name()).stream()
              .map(Stored::row)
              .toList();
      var address =
          wanted
              .map(Addresses::parse)
              .orElseGet(
                  () -> pool(rows, router).free(ipv6 || backends.all().get(0).port().lacksIpv4()));
      // Services of one router may share an address.
      if (wanted.isPresent()
          && others.stream()
              .noneMatch(other -> Addresses.in(other.getVipsMap().keySet()).contains(address))) {
        book(rows, router, address).check(address);
      }
      var vip = Backends.endpoint(address, port);
      var protocol = udp ? "udp" : "tcp";
      var rivals =
          others.stream()
              .filter(other -> other.containsVips(vip) && other.getProtocol().equals(protocol));
      Dependents.refuse(
          vip + " belongs to another service",
          rivals.map(LoadBalancer::getName),
          "choose another address or number");
      var uuid =
          draft.create(
              LoadBalancer.newBuilder()
                  .setName(name)
                  .setProtocol(protocol)
                  .putVips(vip, backends.of(vip))
                  .putExternalIds(Mark.SERVICE.key(), name)
                  .putExternalIds(Mark.ROUTER.key(), router.name()));
      draft.update(
          router.services(),
          LoadBalancerGroup.newBuilder()
              .addAllLoadBalancer(router.services().row().getLoadBalancerList())
              .addLoadBalancer(uuid),
          "load_balancer");
      draft.note("service " + name + " is at " + vip);
    }

    private static AddressBook book(Rows rows, Router router, Address address) {
      for (var own : router.networks().entrySet()) {
        if (own.getValue().stream().anyMatch(gateway -> gateway.subnet().contains(address))) {
          var network = Network.read(rows, own.getKey());
          return network.book(rows, network.ports(rows));
        }
      }
      return pool(rows, router);
    }

    private static AddressBook pool(Rows rows, Router router) {
      if (router.outside().isEmpty()) {
        throw CommandFailure.refused(
            "router " + router.name() + " has no uplink; give an --address in one of its networks");
      }
      return router.uplink(rows).book(rows);
    }
  }

  @Command(name = "set", description = "Replaces the back ends of a service.")
  static final class Replace extends Change {
    @Parameters(index = "0", paramLabel = "NAME", description = "the name of the service")
    private String name;

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "BACKEND", description = Backends.HELP)
    private List<String> words;

    @Override
    void draft(Rows rows, Draft draft) {
      var service = rows.named(LoadBalancer.class, Mark.SERVICE, name);
      var backends = Backends.read(rows, words);
      var router = service.row().getExternalIdsOrDefault(Mark.ROUTER.key(), "");
      if (!backends.router().equals(router)) {
        throw CommandFailure.refused(
            "service %s belongs to router %s, but the back ends to %s"
                .formatted(name, router, backends.router()));
      }
      var changed = LoadBalancer.newBuilder();
      service.row().getVipsMap().keySet().forEach(vip -> changed.putVips(vip, backends.of(vip)));
      draft.update(service, changed, "vips");
    }
  }

  @Command(name = "list", description = "Lists the services.")
  static final class Show extends Listing {
    Show() {
      super("SERVICE", "ROUTER", "PROTOCOL", "ADDRESS", "BACKENDS");
    }

    @Override
    Stream<List<String>> lines(Rows rows) {
      return rows.all(LoadBalancer.class).stream()
          .map(Stored::row)
          .filter(service -> service.containsExternalIds(Mark.SERVICE.key()))
          .map(
              service ->
                  List.of(
                      service.getExternalIdsOrThrow(Mark.SERVICE.key()),
                      service.getExternalIdsOrDefault(Mark.ROUTER.key(), ""),
                      service.getProtocol(),
                      Addresses.text(service.getVipsMap().keySet()),
                      Addresses.text(service.getVipsMap().values())));
    }
  }

  @Command(name = "remove", description = "Removes a service.")
  static final class Remove extends Change {
    @Parameters(paramLabel = "NAME", description = "the name of the service")
    private String name;

    @Override
    void draft(Rows rows, Draft draft) {
      draft.delete(rows.named(LoadBalancer.class, Mark.SERVICE, name));
    }
  }
}
