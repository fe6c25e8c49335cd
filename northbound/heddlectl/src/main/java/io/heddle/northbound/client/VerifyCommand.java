package io.heddle.northbound.client;

import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.view.AccessView;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Checks all guards, and lists the ACLs that can never match. */
@Command(
    name = "verify",
    description = {
      "Checks all guards for all packets, and lists the ACLs that can never match.",
      "The exit status is 1 if a guard is broken or not decided."
    })
final class VerifyCommand extends Subcommand {

  @Option(names = "--json", description = "print as JSON")
  private boolean json;

  @Override
  public Integer call() {
    try (var client = connect()) {
      var verification = client.northbound().verify();
      if (json) {
        out().println(AccessView.json(verification));
      } else {
        AccessView.lines(verification).forEach(line -> out().println(RowText.safe(line)));
      }
      return AccessView.holds(verification) ? 0 : ErrorMessages.REFUSED;
    }
  }
}
