package io.heddle.northbound.client.everyday;

import io.heddle.model.net.AddressText;
import io.heddle.northbound.command.CommandFailure;
import io.heddle.v1.Nat;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for floating IPs. */
@Command(
    name = "floating",
    description = {
      "Adds, lists and removes floating IPs, at which the outside reaches ports.",
      "\"heddlectl floating COMMAND --help\" explains each command."
    },
    mixinStandardHelpOptions = true,
    addMethodSubcommands = false,
    subcommands = {
      FloatingCommand.Add.class,
      FloatingCommand.Show.class,
      FloatingCommand.Remove.class
    })
public final class FloatingCommand {
  @Command(name = "add", description = "Gives a port an address of its network's uplink.")
  static final class Add extends Change {
    @Parameters(index = "0", paramLabel = "PORT", description = "the name of the port")
    private String name;

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "ADDRESS",
        description = "an address of the uplink's pool (default: the lowest free one)")
    private Optional<String> wanted;

    @Option(names = "--ipv6", description = "without ADDRESS, take an IPv6 address")
    private boolean ipv6;

    @Override
    void draft(Rows rows, Draft draft) {
      var port = Port.read(rows, name);
      var router = Router.read(rows, Network.read(rows, port.network()).router());
      var book = router.uplink(rows).book(rows);
      var outside =
          wanted.map(Addresses::parse).orElseGet(() -> book.free(ipv6 || port.lacksIpv4()));
      var inside = port.address(outside.isIpv6()).toString();
      var earlier =
          rows.marked(Nat.class, Mark.PORT, name).stream()
              .map(Stored::row)
              .filter(nat -> nat.getLogicalIp().equals(inside));
      Dependents.refuse(
          "port " + name + " has a floating IP already",
          earlier.map(Nat::getExternalIp),
          "remove it first");
      book.check(outside);
      draft.create(
          Nat.newBuilder()
              .addRouters(router.uuid())
              .setType("dnat_and_snat")
              .setExternalIp(outside.toString())
              .setLogicalIp(inside)
              .putExternalIds(Mark.PORT.key(), name)
              .putExternalIds(Mark.NETWORK.key(), port.network()));
      draft.note("port " + name + " has the floating IP " + outside);
    }
  }

  @Command(name = "list", description = "Lists the floating IPs.")
  static final class Show extends Listing {
    Show() {
      super("PORT", "OUTSIDE", "INSIDE");
    }

    @Override
    Stream<List<String>> lines(Rows rows) {
      return rows.all(Nat.class).stream()
          .map(Stored::row)
          .filter(nat -> nat.containsExternalIds(Mark.PORT.key()))
          .sorted(Comparator.comparing(Nat::getExternalIp))
          .map(
              nat ->
                  List.of(
                      nat.getExternalIdsOrThrow(Mark.PORT.key()),
                      nat.getExternalIp(),
                      nat.getLogicalIp()));
    }
  }

  @Command(name = "remove", description = "Removes floating IPs.")
  static final class Remove extends Change {
    @Parameters(paramLabel = "ADDRESS", description = "a floating IP, or a port for all of its own")
    private String name;

    @Override
    void draft(Rows rows, Draft draft) {
      var found =
          AddressText.address(name)
              .map(address -> rows.where(Nat.class, "external_ip", address.toString()))
              .orElseGet(() -> rows.marked(Nat.class, Mark.PORT, name));
      var own =
          found.stream().filter(nat -> nat.row().containsExternalIds(Mark.PORT.key())).toList();
      if (own.isEmpty()) {
        throw CommandFailure.refused(
            name + " is no floating IP, and no port with one; heddlectl floating list shows them");
      }
      own.forEach(draft::delete);
    }
  }
}
