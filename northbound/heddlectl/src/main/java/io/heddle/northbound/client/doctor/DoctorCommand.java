package io.heddle.northbound.client.doctor;

import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.ErrorMessages;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Checks an installation. */
@Command(
    name = "doctor",
    description = {
      "Checks all members and hosts, and names a remedy for each finding.",
      "It changes nothing, and works without a majority. The exit code is 8 if there are findings."
    })
public final class DoctorCommand extends Subcommand {

  @Option(
      names = "--skip",
      paramLabel = "CHECK",
      split = ",",
      hideParamSyntax = true,
      description = "leave out some of ${COMPLETION-CANDIDATES}")
  private List<Check> skipped = new ArrayList<>();

  @Option(names = "--json", description = "print as JSON")
  private boolean json;

  @Override
  public Integer call() {
    try (var client = connect()) {
      var diagnosis = Diagnosis.of(Inquiry.of(client, commandLine()), skipped);
      out().print(json ? diagnosis.json() : diagnosis.text());
      return diagnosis.count() == 0 ? 0 : ErrorMessages.FINDINGS;
    }
  }
}
