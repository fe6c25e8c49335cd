package io.heddle.northbound.client;

import io.grpc.StatusRuntimeException;
import io.heddle.model.schema.Row;
import io.heddle.northbound.client.argument.Connector;
import io.heddle.northbound.client.connection.HeddleClient;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.command.ChangeCommands;
import io.heddle.northbound.command.Controller;
import io.heddle.northbound.rowfile.RowFile;
import io.heddle.northbound.view.Terminal;
import io.heddle.v1.ChangePlan;
import io.heddle.v1.HistoryEntry;
import io.heddle.v1.Receipt;
import io.heddle.v1.ResourceChange;
import io.heddle.v1.ResourceResult;
import io.heddle.v1.Transaction;
import io.heddle.v1.api.ListHistoryRequest;
import io.heddle.v1.api.PlanRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Carries out {@link ChangeCommands} by the API. */
record ApiController(Connector connector, HeddleClient client) implements Controller {
  ChangeCommands commands(CommandLine line, boolean json) {
    return new ChangeCommands(
        this,
        Terminal.HEDDLECTL,
        text -> line.getOut().append(text).flush(),
        json ? Optional.of(RowText::json) : Optional.empty());
  }

  @Override
  public Receipt commit(RowFile rows) {
    try {
      return client.commit(rows.transaction());
    } catch (StatusRuntimeException e) {
      throw failed(e, rows);
    }
  }

  @Override
  public ChangePlan plan(RowFile rows, Optional<Consumer<Transaction>> saved) {
    var request = PlanRequest.newBuilder().setTransaction(rows.transaction());
    try {
      var response = client.plan(request.setSave(saved.isPresent()).build());
      saved.ifPresent(file -> file.accept(response.getSaved()));
      return response.getPlan();
    } catch (StatusRuntimeException e) {
      throw failed(e, rows);
    }
  }

  @Override
  public Optional<HistoryEntry> newest() {
    var request = ListHistoryRequest.newBuilder().setLimit(1).build();
    return client.history(request).getCommitsList().stream().findFirst();
  }

  @Override
  public Stream<Row> unconfirmed() {
    return client.list("UnconfirmedCommit", List.of()).stream().map(RowText::row);
  }

  @Override
  public long restore(byte[] backup) {
    return client.restore(backup);
  }

  @Override
  public ChangePlan planRestore(byte[] backup) {
    return client.planRestore(backup);
  }

  private Heddlectl.FailedException failed(StatusRuntimeException e, RowFile rows) {
    var failure =
        new Heddlectl.FailedException(
            ErrorMessages.exitCode(e), ErrorMessages.lines(e, rows.labels(), connector.server()));
    failure.initCause(e);
    return failure;
  }

  @Override
  public ResourceResult changeResources(ResourceChange change) {
    return client.resources().change(change);
  }

  @Override
  public ChangePlan planResources(ResourceChange change) {
    return client.resources().plan(change);
  }
}
