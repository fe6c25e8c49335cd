package io.heddle.northbound.client.everyday;

import io.heddle.client.ResourceClient;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.v1.PortResource;
import io.heddle.v1.Resource;
import io.heddle.v1.ResourceChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for the ports of VMs. */
@Command(
    name = "port",
    description = {
      "Adds, lists and removes the ports of VMs.",
      "\"heddlectl port COMMAND --help\" explains each command."
    },
    mixinStandardHelpOptions = true,
    addMethodSubcommands = false,
    subcommands = {
      PortCommand.Add.class,
      PortCommand.Edit.class,
      PortCommand.Show.class,
      ShowPort.class,
      PortCommand.Xml.class,
      PortCommand.Remove.class
    })
public final class PortCommand {
  @Command(name = "add", description = "Adds a port with addresses, DHCP and port security.")
  static final class Add extends Change.Adding {

    @Parameters(index = "0", paramLabel = "NETWORK", description = "the name of the network")
    private String networkName;

    @Parameters(
        index = "1",
        paramLabel = "NAME",
        description = "the name of the port, and the iface-id of its interface")
    private String name;

    @Parameters(
        index = "2..3",
        arity = "0..1",
        hideParamSyntax = true,
        paramLabel = "[ADDRESS [ADDRESS]]",
        description = "one for each IP version (default: the lowest free ones)")
    private List<String> wanted = new ArrayList<>();

    @Option(
        names = "--mac",
        paramLabel = "MAC",
        description = "the VM's MAC address (default: a new one)")
    private Optional<String> wantedMac;

    @Option(names = "--libvirt", description = "make the iface-id a UUID, as libvirt demands")
    private boolean libvirt;

    @Option(names = "--no-port-security", description = "let the VM send from any address")
    private boolean open;

    @Mixin private PortOptions options = new PortOptions();

    @Override
    void describe(ResourceChange.Builder change, ResourceClient present) {
      var port =
          change
              .addResourcesBuilder()
              .getPortBuilder()
              .setName(name)
              .setNetwork(networkName)
              .addAllAddresses(wanted)
              .setMac(given(wantedMac));
      options.addTo(port);
      if (open) {
        port.setPortSecurity(false);
      }
      if (libvirt) {
        port.setLibvirt(true);
      }
    }
  }

  @Command(
      name = "set",
      description =
          "Changes the given settings of a port. A list replaces the former one, and \"\" empties it.")
  static final class Edit extends Change {
    @Parameters(paramLabel = "NAME", description = "the name of the port")
    private String name;

    @Mixin private PortOptions options = new PortOptions();

    @Override
    void describe(ResourceChange.Builder change, ResourceClient present) {
      options.addTo(change.addResourcesBuilder().getPortBuilder().setName(name));
    }
  }

  @Command(name = "list", description = "Lists the ports.")
  static final class Show extends Listing {
    @Parameters(arity = "0..1", paramLabel = "NETWORK", description = "only those of this network")
    private Optional<String> network;

    Show() {
      super("PORT", "NETWORK", "MAC", "ADDRESSES", "STATE", "IFACE_ID", "HOST");
    }

    @Override
    Resource.Builder selection() {
      return Resource.newBuilder()
          .setPort(PortResource.newBuilder().setNetwork(Change.given(network)));
    }

    @Override
    List<String> cells(Resource resource) {
      var one = resource.getPort();
      return List.of(
          one.getName(),
          one.getNetwork(),
          one.getMac(),
          words(
              Stream.concat(one.getAddressesList().stream(), one.getFurtherAddressesList().stream())
                  .toList()),
          one.getUp() ? "up" : "down",
          one.getIfaceId(),
          words(one.getHostsList()));
    }
  }

  @Command(
      name = "xml",
      description = "Prints the interface of a port for libvirt.",
      abbreviateSynopsis = true)
  static final class Xml extends Subcommand {
    private static final Pattern UUID_FORM =
        Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

    @Parameters(paramLabel = "NAME", description = "a port that was added with --libvirt")
    private String name;

    @Override
    public Integer call() {
      try (var client = connect()) {
        var port =
            client
                .resources()
                .get(Resource.newBuilder().setPort(PortResource.newBuilder().setName(name)))
                .getPort();
        if (!UUID_FORM.matcher(port.getIfaceId()).matches() || port.getMac().isEmpty()) {
          throw CommandFailure.refused(
              "libvirt needs a UUID as iface-id, and a MAC address; remove port "
                  + name
                  + ", and add it with --libvirt");
        }
        out()
            .printf(
                """
                <interface type='bridge'>
                  <source bridge='br-int'/>
                  <virtualport type='openvswitch'>
                    <parameters interfaceid='%s'/>
                  </virtualport>
                  <mac address='%s'/>
                  <model type='virtio'/>
                </interface>
                """,
                port.getIfaceId(), port.getMac());
      }
      return 0;
    }
  }

  @Command(name = "remove", description = "Removes a port with its rules and floating IPs.")
  static final class Remove extends Change.Removing {
    @Parameters(paramLabel = "NAME", description = "the name of the port")
    private String name;

    @Override
    void describe(ResourceChange.Builder change, ResourceClient present) {
      change.addResourcesBuilder().getPortBuilder().setName(name);
    }
  }
}
