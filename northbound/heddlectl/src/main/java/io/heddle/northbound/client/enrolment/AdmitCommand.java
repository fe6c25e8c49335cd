package io.heddle.northbound.client.enrolment;

import io.heddle.client.HeddleClient;
import io.heddle.model.host.Admission;
import io.heddle.model.net.Prefix;
import io.heddle.model.schema.Row;
import io.heddle.model.store.Edit;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.ListedRows;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.v1.AdmittedSubnet;
import io.heddle.v1.Chassis;
import io.heddle.v1.Operation;
import io.heddle.v1.api.SystemStatus;
import io.heddle.v1.api.WaitingHostStatus;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Writes the rows by which {@link Admission} lets machines join. */
@Command(
    name = "admit",
    description = {
      "Lets machines join as hosts, now or when they connect. Hosts with a certificate need no admission.",
      "A name is bound to the address that it first connects from. A host of another store loses its flows."
    })
public final class AdmitCommand extends Subcommand {
  @Parameters(
      paramLabel = "HOST|SUBNET",
      arity = "1..*",
      description = "the system-id of a host, or a subnet whose machines may join under any name")
  private List<String> words;

  @Option(
      names = "--address",
      split = ",",
      paramLabel = "ADDRESS",
      description = "all addresses from which one host may connect, besides its tunnel address")
  private List<String> addresses = List.of();

  @Spec private CommandSpec command;

  @Override
  public Integer call() {
    if (!addresses.isEmpty() && (words.size() > 1 || isSubnet(words.getFirst()))) {
      throw new ParameterException(command.commandLine(), "--address needs exactly one host");
    }
    try (var client = connect()) {
      var status = client.northbound().status();
      var hosts = ListedRows.list(client, Chassis.class);
      var operations = new ArrayList<Operation>();
      var labels = new ArrayList<String>();
      for (var word : new LinkedHashSet<>(words)) {
        var operation = isSubnet(word) ? subnet(word, client) : host(word, hosts, status);
        operation.ifPresent(operations::add);
        operation.ifPresent(_ -> labels.add(word));
      }
      if (operations.isEmpty()) {
        out().println("no changes");
        return 0;
      }
      long revision = client.northbound().commit(Edit.transaction(operations)).getRevision();
      out()
          .println(
              RowText.safe(
                  "revision %d: admitted %s".formatted(revision, String.join(", ", labels))));
    }
    return 0;
  }

  private static boolean isSubnet(String word) {
    return word.contains("/") || Prefix.parse(word).isPresent();
  }

  private Optional<Operation> subnet(String word, HeddleClient client) {
    Prefix subnet;
    try {
      subnet = Admission.subnet(word);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(command.commandLine(), e.getMessage(), e);
    }
    boolean known =
        ListedRows.list(client, AdmittedSubnet.class).stream()
            .anyMatch(row -> Prefix.of(row.name()).equals(subnet));
    return Optional.of(Edit.put(AdmittedSubnet.newBuilder().setSubnet(subnet.toString()).build()))
        .filter(_ -> !known);
  }

  private Optional<Operation> host(String name, List<Row> hosts, SystemStatus status) {
    var chassis = hosts.stream().filter(row -> row.name().equals(name)).findFirst();
    var wanted = addresses.isEmpty() ? waitingAt(name, status) : addresses;
    var row = Chassis.newBuilder().setName(name);
    if (chassis.isEmpty()) {
      return Optional.of(Edit.put(row.addAllAdmittedAddresses(addresses).build()));
    }
    return chassis
        .filter(_ -> !wanted.isEmpty())
        .map(
            old ->
                Edit.update(
                    old.uuid(), row.addAllAdmittedAddresses(wanted).build(), "admitted_addresses"));
  }

  /** Returns the address of the one machine that has this name, if it waits. */
  private static List<String> waitingAt(String name, SystemStatus status) {
    var found =
        status.getWaitingList().stream()
            .filter(host -> host.getName().equals(name))
            .map(WaitingHostStatus::getAddress)
            .toList();
    boolean connected =
        status.getChassisList().stream()
            .anyMatch(host -> host.getName().equals(name) && host.getConnected());
    if (found.size() > (connected ? 0 : 1)) {
      throw CommandFailure.refused(
          "%s %s from %s; give each machine its own system-id, or list all addresses of the host with --address"
              .formatted(
                  name,
                  connected ? "is connected, and also waits" : "waits",
                  String.join(" and ", found)));
    }
    return found;
  }
}
