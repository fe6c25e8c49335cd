package io.heddle.northbound.client.everyday;

import io.heddle.client.ResourceClient;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.v1.Resource;
import io.heddle.v1.ResourceChange;
import io.heddle.v1.ServiceResource;
import java.util.List;
import java.util.Optional;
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
  private static final String BACKEND =
      "a port, such as vm1, or vm1:8080 for another number than the service's";

  @Command(
      name = "add",
      description = "Adds a service to the router of its backends, and to all its networks.")
  static final class Add extends Change.Adding {
    @Parameters(index = "0", paramLabel = "NAME", description = "the name of the service")
    private String name;

    @Parameters(index = "1", paramLabel = "NUMBER", description = "its TCP or UDP port")
    private String number;

    @Parameters(index = "2..*", arity = "1..*", paramLabel = "BACKEND", description = BACKEND)
    private List<String> words;

    @Option(
        names = "--address",
        paramLabel = "ADDRESS",
        description =
            "an address in a network of the router, or of the uplink's pool (default: a free one of the pool)")
    private Optional<String> wanted;

    @Option(names = "--ipv6", description = "without --address, take an IPv6 address")
    private boolean ipv6;

    @Option(names = "--udp", description = "UDP instead of TCP")
    private boolean udp;

    @Option(names = "--health-check", description = "take failed backends out")
    private boolean healthCheck;

    @Override
    void describe(ResourceChange.Builder change, ResourceClient present) {
      var service =
          change
              .addResourcesBuilder()
              .getServiceBuilder()
              .setName(name)
              .setPort(Addresses.portNumber(number))
              .addAllBackends(words)
              .setAddress(given(wanted))
              .setProtocol(udp ? "udp" : "");
      if (ipv6) {
        service.setIpv6(true);
      }
      if (healthCheck) {
        service.setHealthCheck(true);
      }
    }
  }

  @Command(name = "set", description = "Replaces the backends of a service.")
  static final class Replace extends Change {
    @Parameters(index = "0", paramLabel = "NAME", description = "the name of the service")
    private String name;

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "BACKEND", description = BACKEND)
    private List<String> words;

    @Override
    void describe(ResourceChange.Builder change, ResourceClient present) {
      change.addResourcesBuilder().getServiceBuilder().setName(name).addAllBackends(words);
    }
  }

  @Command(name = "list", description = "Lists the services.")
  static final class Show extends Listing {
    Show() {
      super("SERVICE", "ROUTER", "PROTOCOL", "ADDRESS", "BACKENDS", "HEALTH");
    }

    @Override
    Resource.Builder selection() {
      return Resource.newBuilder().setService(ServiceResource.getDefaultInstance());
    }

    @Override
    List<String> cells(Resource resource) {
      var one = resource.getService();
      return List.of(
          one.getName(),
          one.getRouter(),
          one.getProtocol(),
          words(one.getVipsMap().keySet()),
          words(one.getVipsMap().values()),
          words(
              one.getHealthMap().entrySet().stream()
                  .map(state -> state.getKey() + "=" + state.getValue())
                  .toList()));
    }
  }

  @Command(name = "remove", description = "Removes a service.")
  static final class Remove extends Change.Removing {
    @Parameters(paramLabel = "NAME", description = "the name of the service")
    private String name;

    @Override
    void describe(ResourceChange.Builder change, ResourceClient present) {
      change.addResourcesBuilder().getServiceBuilder().setName(name);
    }
  }
}
