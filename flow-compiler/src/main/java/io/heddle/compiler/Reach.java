package io.heddle.compiler;

import io.heddle.analysis.capture.CompiledFlows;
import io.heddle.analysis.explain.Explainer;
import io.heddle.analysis.explain.Explanation;
import io.heddle.analysis.explain.LiveCheck;
import io.heddle.analysis.explain.Question;
import io.heddle.analysis.explain.UnboundPorts;
import io.heddle.analysis.trace.TraceText;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.framework.packet.Packet;
import io.heddle.model.analysis.Forecast;
import io.heddle.model.analysis.PacketCaptures;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.analysis.Reachability.Answer;
import io.heddle.model.analysis.Reachability.Watch;
import io.heddle.model.counter.LivePath;
import io.heddle.model.net.Address;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.BgpPeer;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Transaction;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/** Answers with the newest compiled flows whether a port reaches another one. */
public final class Reach implements Reachability.Source {
  private final CompileLoop compiler;

  private final Optional<PacketCaptures> captures;

  /** Answers without captures. */
  public Reach(CompileLoop compiler) {
    this(compiler, Optional.empty());
  }

  public Reach(CompileLoop compiler, Optional<PacketCaptures> captures) {
    this.compiler = compiler;
    this.captures = captures;
  }

  /** The newest flows, for captures. */
  public static CompiledFlows flows(CompileLoop compiler) {
    return new CompiledFlows() {
      @Override
      public <T> CompletableFuture<T> read(BiFunction<Snapshot, TracedNetwork, T> reading) {
        return compiler.read(
            network -> reading.apply(network.snapshot(), AssumedHosts.none(network).fabric()));
      }
    };
  }

  @Override
  public Optional<PacketCaptures> captures() {
    return captures;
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
          revision,
          explanation.works(),
          explanation.verdict(),
          explanation.steps(),
          flows,
          explanation.assumptions(),
          live);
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
      return compiler.read(network -> PacketTrace.of(network, port, parsed, states).answer());
    } catch (IllegalArgumentException invalid) {
      return CompletableFuture.failedFuture(invalid);
    }
  }

  @Override
  public CompletableFuture<Forecast> forecast(Transaction transaction, long revision) {
    return compiler.forecast(transaction, revision);
  }

  private static Found find(Network network, Question question) {
    long revision = network.snapshot().revision();
    var real = AssumedHosts.none(network);
    var now = explain(network, real, question);
    var assumed =
        now.works() ? real : real.completed(network, some -> needed(network, some, question));
    if (assumed.places().isEmpty()) {
      var check =
          Optional.of(now)
              .filter(sent -> !sent.legs().isEmpty())
              .map(sent -> LiveCheck.of(real.fabric(), question, sent));
      return new Found(revision, now, flows(real, now), check);
    }
    // No packet arrives at present, so the cause stays the beginning of the verdict.
    var later = explain(network, assumed, question);
    var verdict =
        "%s; if %s: %s"
            .formatted(now.verdict(), String.join(" and ", assumed.places()), later.verdict());
    var both = new Explanation(false, verdict, later.steps(), later.legs(), later.assumptions());
    return new Found(revision, both, flows(assumed, later), Optional.empty());
  }

  private static List<LogicalSwitchPort> needed(
      Network network, AssumedHosts hosts, Question question) {
    var unbound = new UnboundPorts(hosts.snapshot());
    var ends = unbound.ends(question);
    var legs =
        ends.isEmpty() ? explain(network, hosts, question).legs() : List.<Explanation.Leg>of();
    return legs.isEmpty() ? ends : unbound.receivers(legs.get(legs.size() - 1).trace());
  }

  private static Explanation explain(Network network, AssumedHosts hosts, Question question) {
    return Explainer.explain(
        hosts.snapshot(), hosts.fabric(), question, address -> isAnnounced(network, address));
  }

  private static boolean isAnnounced(Network network, Address address) {
    return !network.snapshot().rows(BgpPeer.class).isEmpty()
        && network.announcements().stream()
            .flatMap(route -> route.nlri().subject().stream())
            .filter(subnet -> subnet.network().bits() == address.bits())
            .anyMatch(subnet -> subnet.network().equals(address.network(subnet.length())));
  }

  private static String flows(AssumedHosts hosts, Explanation explanation) {
    return explanation.legs().stream()
        .map(leg -> TraceText.of(hosts.fabric(), leg.trace()))
        .collect(Collectors.joining("\n"));
  }

  private CompletableFuture<Answer> answer(Found found, Optional<Watch> watch) {
    return watch.isEmpty() || found.check().isEmpty()
        ? CompletableFuture.completedFuture(found.answer(Optional.empty()))
        : found
            .check()
            .get()
            .by(watch.get(), compiler.scheduler())
            .thenApply(live -> found.answer(Optional.of(live)));
  }
}
