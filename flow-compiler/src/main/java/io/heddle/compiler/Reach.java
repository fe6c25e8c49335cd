package io.heddle.compiler;

import io.heddle.explain.Explainer;
import io.heddle.explain.Explanation;
import io.heddle.explain.LiveCheck;
import io.heddle.explain.Question;
import io.heddle.model.Forecast;
import io.heddle.model.Reachability;
import io.heddle.model.Reachability.Answer;
import io.heddle.model.Reachability.Watch;
import io.heddle.model.counter.LivePath;
import io.heddle.packet.Packet;
import io.heddle.trace.TraceText;
import io.heddle.trace.TracedNetwork;
import io.heddle.v1.Transaction;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Answers with the newest compiled flows whether a port reaches another one. */
public final class Reach implements Reachability.Source {
  private final CompileLoop compiler;

  public Reach(CompileLoop compiler) {
    this.compiler = compiler;
  }

  /**
   * What the flows do.
   *
   * @param check compares them with the switches; empty if no packet was sent
   */
  private record Found(
      long revision, Explanation explanation, String flows, Optional<LiveCheck> check) {
    Answer answer(Optional<LivePath> live) {
      return new Answer(
          revision, explanation.works(), explanation.verdict(), explanation.steps(), flows, live);
    }
  }

  @Override
  public CompletableFuture<Answer> ask(List<String> words, Optional<Watch> watch) {
    try {
      var question = Question.of(words);
      return compiler
          .read(network -> find(network, question))
          .thenCompose(found -> answer(found, watch));
    } catch (IllegalArgumentException invalid) {
      return CompletableFuture.failedFuture(invalid);
    }
  }

  @Override
  public CompletableFuture<Answer> trace(String port, String packet, List<String> states) {
    try {
      var parsed = Packet.parse(packet);
      return compiler.read(
          network -> PacketTrace.of(network, port, parsed, states).answer(network.snapshot()));
    } catch (IllegalArgumentException invalid) {
      return CompletableFuture.failedFuture(invalid);
    }
  }

  @Override
  public CompletableFuture<Forecast> forecast(Transaction transaction, long revision) {
    return compiler.forecast(transaction, revision);
  }

  private static Found find(Network network, Question question) {
    var snapshot = network.snapshot();
    var traced = TracedNetwork.of(snapshot, chassis -> network.plan(chassis).toList());
    var explanation = Explainer.explain(snapshot, traced, question);
    var flows =
        explanation.legs().stream()
            .map(leg -> TraceText.of(traced, leg.trace()))
            .collect(Collectors.joining("\n"));
    return new Found(
        snapshot.revision(),
        explanation,
        flows,
        explanation.legs().isEmpty()
            ? Optional.empty()
            : Optional.of(LiveCheck.of(traced, question, explanation)));
  }

  private static CompletableFuture<Answer> answer(Found found, Optional<Watch> watch) {
    return watch.isEmpty() || found.check().isEmpty()
        ? CompletableFuture.completedFuture(found.answer(Optional.empty()))
        : found.check().get().by(watch.get()).thenApply(live -> found.answer(Optional.of(live)));
  }
}
