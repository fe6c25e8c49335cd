package io.heddle.northbound.client;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Keeps a commit that would be rolled back otherwise. */
@Command(
    name = "confirm",
    description = "Keeps a commit that was made with --confirm-within.",
    mixinStandardHelpOptions = true)
final class ConfirmCommand implements Callable<Integer> {
  @ParentCommand private Heddlectl heddlectl;
  @Spec private CommandSpec spec;

  @Parameters(
      arity = "0..1",
      paramLabel = "REVISION",
      converter = HistoryCommand.Revision.class,
      description = "the commit (default: the only one that waits)")
  private long revision;

  @Override
  public Integer call() throws Exception {
    try (var client = heddlectl.connect(spec.commandLine())) {
      new ApiController(heddlectl, client).commands(spec.commandLine(), false).confirm(revision);
    }
    return 0;
  }
}
