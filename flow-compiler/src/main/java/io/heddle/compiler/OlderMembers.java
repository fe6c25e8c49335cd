package io.heddle.compiler;

import com.google.common.collect.Maps;
import com.google.common.primitives.Bytes;
import com.google.protobuf.InvalidProtocolBufferException;
import io.heddle.model.analysis.Forecast;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.runtime.Assembly;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.ChangePlan;
import io.heddle.v1.Chassis;
import io.heddle.v1.HostFlows;
import io.heddle.v1.Transaction;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Answers members of release 0.3.0, which compile only their own chassis and ask the owners of the
 * others. A question begins with a number and a revision. Its answer repeats the number, and
 * contains nothing else after a failure.
 */
public final class OlderMembers implements AutoCloseable {
  private final Assembly listeners = new Assembly();
  private final CompileLoop compiler;
  private final Function<Snapshot, Ownership> ownership;
  private final MemberMessenger messenger;

  public OlderMembers(
      CompileLoop compiler, Function<Snapshot, Ownership> ownership, MemberMessenger messenger) {
    this.compiler = compiler;
    this.ownership = ownership;
    this.messenger = messenger;
    answer("forecast", this::forecast);
    answer("plan-hashes", question -> compiler.read(question.getLong(), this::hashes));
  }

  private void answer(String subject, Function<ByteBuffer, CompletableFuture<byte[]>> responder) {
    var listening =
        messenger.listen(
            subject + "-of",
            (member, question) -> {
              if (question.length >= 2 * Long.BYTES) {
                var number = Arrays.copyOf(question, Long.BYTES);
                BackgroundTasks.whenComplete(
                    responder.apply(ByteBuffer.wrap(question).position(Long.BYTES)),
                    (answer, failure) ->
                        messenger.send(
                            subject, failure == null ? Bytes.concat(number, answer) : number));
              }
            });
    listeners.onClose(listening::close);
  }

  private CompletableFuture<byte[]> forecast(ByteBuffer question) {
    long revision = question.getLong();
    try {
      return compiler.forecast(Transaction.parseFrom(question), revision).thenApply(this::counts);
    } catch (InvalidProtocolBufferException malformed) {
      return CompletableFuture.failedFuture(malformed);
    }
  }

  /** Also lists the chassis whose flows stay, or the asking member would compile them. */
  private byte[] counts(Forecast forecast) {
    var plan = ChangePlan.newBuilder();
    if (!(forecast.result().outcome() instanceof Outcome.Refused)) {
      var changed = Maps.uniqueIndex(forecast.hosts(), HostFlows::getChassis);
      for (var chassis : owned(forecast.before())) {
        var unchanged = HostFlows.newBuilder().setChassis(chassis.name()).build();
        plan.addHosts(changed.getOrDefault(chassis.name(), unchanged));
      }
    }
    return plan.build().toByteArray();
  }

  private byte[] hashes(Network network) {
    var hashes = network.hashes();
    var owned = owned(network.snapshot());
    var answer =
        ByteBuffer.allocate(Long.BYTES * (1 + 3 * owned.size())).putLong(hashes.revision());
    for (var chassis : owned) {
      var uuid = chassis.uuid();
      answer.putLong(uuid.getMostSignificantBits()).putLong(uuid.getLeastSignificantBits());
      answer.putLong(hashes.chassis().get(uuid));
    }
    return answer.array();
  }

  private List<Row> owned(Snapshot snapshot) {
    var owners = ownership.apply(snapshot);
    return snapshot.rows(Chassis.class).values().stream()
        .filter(row -> owners.owns(row.name()))
        .toList();
  }

  @Override
  public void close() {
    listeners.close();
  }
}
