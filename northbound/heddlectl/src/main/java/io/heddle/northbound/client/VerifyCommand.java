package io.heddle.northbound.client;

import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.view.AccessView;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Checks all guards, and lists the ACLs that can never match. */
@Command(
    name = "verify",
    description = {
      "Checks all guards for all packets, and lists the ACLs that can never match.",
      "The exit status is 1 if a guard is broken or not decided."
    },
    mixinStandardHelpOptions = true)
final class VerifyCommand implements Callable<Integer> {
  @ParentCommand private Heddlectl heddlectl;
  @Spec private CommandSpec spec;

  @Option(names = "--json", description = "print as JSON")
  private boolean json;

  @Override
  public Integer call() {
    var out = spec.commandLine().getOut();
    try (var client = heddlectl.connect(spec.commandLine())) {
      var verification = client.verify();
      if (json) {
        out.println(AccessView.json(verification));
      } else {
        AccessView.lines(verification).forEach(line -> out.println(RowText.safe(line)));
      }
      out.flush();
      return AccessView.holds(verification) ? 0 : ErrorMessages.REFUSED;
    }
  }
}
