package io.heddle.northbound.client;

import io.heddle.model.problem.CompilerCheck;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.client.text.MigrationText;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.migration.MigrationCheck;
import io.heddle.northbound.migration.follower.OvnNetwork;
import java.util.ServiceLoader;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Evaluates a network of OVN in this process. */
@Command(
    name = "check",
    description = {
      "Lists what would behave differently in a network of OVN, or have no effect, by impact.",
      "It changes nothing and needs no controller. The exit code is 1 if the network cannot move."
    })
final class MigrateCheckCommand extends Subcommand {

  @Parameters(
      index = "0",
      paramLabel = "NORTHBOUND",
      description = "a database file, a backup, or " + MigrateCommand.ADDRESSES)
  private String northbound;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "SOUTHBOUND",
      description = "the same, to check the hosts too")
  private String southbound = "";

  @Mixin private OvnOptions ovn = new OvnOptions();

  @Option(names = "--json", description = "print as JSON")
  private boolean json;

  @Override
  public Integer call() {
    var rows = ovn.read(OvnNetwork.NORTHBOUND, northbound, OvnNetwork.NORTHBOUND_ROWS);
    var network =
        southbound.isEmpty()
            ? OvnNetwork.withoutSouthbound(rows)
            : new OvnNetwork(
                rows,
                ovn.read(OvnNetwork.SOUTHBOUND, southbound, OvnNetwork.SOUTHBOUND_WITHOUT_FLOWS));
    var report = MigrationCheck.of(network, compiler());
    out().print(json ? RowText.json(report) + "\n" : MigrationText.report(report));
    return report.getObstaclesCount() == 0 ? 0 : ErrorMessages.REFUSED;
  }

  /** This module does not know the compiler, but heddlectl's jar contains it. */
  private static CompilerCheck compiler() {
    return ServiceLoader.load(CompilerCheck.class)
        .findFirst()
        .orElseThrow(
            () ->
                CommandFailure.invalid(
                    "the compiler is missing; run bin/heddlectl of the distribution"));
  }
}
