package io.heddle.northbound.client;

import io.grpc.StatusRuntimeException;
import io.heddle.northbound.client.Heddlectl.FailedException;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.rowfile.PrivateFile;
import io.heddle.northbound.rowfile.RowFile;
import io.heddle.northbound.rowfile.UnusableFile;
import io.heddle.northbound.view.PlanView;
import io.heddle.northbound.view.RowJson;
import io.heddle.northbound.view.Terminal;
import io.heddle.v1.ChangePlan;
import io.heddle.v1.Transaction;
import io.heddle.v1.api.PlanRequest;
import io.heddle.v1.api.PlanResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** Shows what {@code apply} would do. */
@Command(
    name = "plan",
    description = "Shows what apply would do with a file, and changes nothing.",
    footer =
        "%nThe exit code is 0 if no row would change, 7 if some would, and 1 if apply would be refused.",
    mixinStandardHelpOptions = true)
final class PlanCommand implements Callable<Integer> {
  @ParentCommand private Heddlectl heddlectl;
  @Spec private CommandSpec spec;
  @Mixin private FileOptions file = new FileOptions();

  @Option(
      names = "--out",
      paramLabel = "FILE",
      description = "save the plan for apply, which refuses it once the configuration has changed")
  private Optional<Path> out;

  @Option(names = "--json", description = "print the plan as JSON")
  private boolean json;

  @Override
  public Integer call() {
    var response = plan(heddlectl, spec.commandLine(), file.rows(), out.isPresent());
    out.ifPresent(path -> save(response.getSaved(), path));
    return print(response.getPlan(), json, spec.commandLine());
  }

  static PlanResponse plan(Heddlectl heddlectl, CommandLine command, RowFile rows, boolean save) {
    try (var client = heddlectl.connect(command)) {
      return client.plan(
          PlanRequest.newBuilder().setTransaction(rows.transaction()).setSave(save).build());
    } catch (StatusRuntimeException e) {
      throw new FailedException(
          ErrorMessages.exitCode(e), ErrorMessages.lines(e, rows.labels(), heddlectl.server()));
    }
  }

  /** Prints a plan and returns its exit code. */
  static int print(ChangePlan plan, boolean json, CommandLine command) {
    var view = new PlanView(plan);
    command.getOut().print(json ? RowText.json(plan) + "\n" : view.text(Terminal.HEDDLECTL));
    if (view.isRefused()) {
      return ErrorMessages.REFUSED;
    }
    return view.changesRows() ? ErrorMessages.CHANGES : 0;
  }

  private static void save(Transaction saved, Path path) {
    try {
      PrivateFile.write(path, RowJson.file(saved));
    } catch (IOException e) {
      throw new FailedException(ErrorMessages.USAGE, List.of(UnusableFile.unwritable(path, e)));
    }
  }
}
