package io.heddle.northbound.client.doctor;

import io.heddle.northbound.client.argument.Connector;
import io.heddle.northbound.client.text.ErrorMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Checks an installation. */
@Command(
    name = "doctor",
    description = {
      "Checks all members and hosts, and names a remedy for each finding.",
      "It changes nothing, and works without a majority. The exit code is 8 if there are findings."
    },
    mixinStandardHelpOptions = true)
public final class DoctorCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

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
    var line = spec.commandLine();
    try (var client = Connector.of(line).connect(line)) {
      var diagnosis = Diagnosis.of(Inquiry.of(client, line), skipped);
      line.getOut().print(json ? diagnosis.json() : diagnosis.text());
      return diagnosis.count() == 0 ? 0 : ErrorMessages.FINDINGS;
    }
  }
}
