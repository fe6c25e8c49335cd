package io.heddle.northbound.client.enrolment;

import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.RowText;
import io.heddle.v1.api.AuthorityRequest;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows or replaces the cluster's own authority. */
@Command(
    name = "authority",
    description = "Shows the cluster's certificate authority (CA), or rotates it.")
public final class AuthorityCommand extends Subcommand {
  private static final List<String> STEPS =
      List.of(
          "learn to trust the new authority",
          "get certificates from the new authority",
          "forget the old authority");

  @Option(names = "--replace", description = "begin to replace it, unless that is under way")
  private boolean replace;

  @Option(names = "--json", description = "print as JSON")
  private boolean json;

  @Override
  public Integer call() {
    var request = AuthorityRequest.getDefaultInstance();
    var status =
        InviteCommand.ask(
            commandLine(),
            service -> replace ? service.replaceAuthority(request) : service.getAuthority(request));
    if (json) {
      out().println(RowText.json(status));
      return 0;
    }
    out()
        .printf(
            "The authority %s is valid until %s.%n",
            status.getFingerprint(), Instant.ofEpochSecond(status.getExpires()));
    if (status.getStep() > 0) {
      out()
          .printf(
              "Step %d of %d: machines %s.%n",
              status.getStep(), STEPS.size(), STEPS.get(status.getStep() - 1));
    }
    if (status.getStep() > 1) {
      out()
          .println(
              "Older backups of the keys become useless. Run \"heddlectl backup --with-keys --passphrase-file FILE\" now.");
    }
    if (status.getMissingCount() > 0) {
      out().println("Still missing: " + String.join(", ", status.getMissingList()));
      out()
          .println(
              "Hosts and clients do a step at their next \"heddle-join renew\". Revoke those that are gone.");
    }
    return 0;
  }
}
