package io.heddle.model.analysis;

import io.heddle.model.counter.CounterReader;
import io.heddle.model.counter.LivePath;
import io.heddle.model.store.Store;
import io.heddle.v1.RowId;
import io.heddle.v1.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Answers whether a logical port reaches another one, and what a transaction would do to the flows.
 * While no compiler runs, questions fail.
 */
public final class Reachability {
  /** Something that happens to a packet on a host. */
  public enum StepKind {
    /** It enters a switch. */
    SWITCH,
    /** It enters a router. */
    ROUTER,
    /** A rule, a translation or a service decides about it. */
    DECISION,
    /** The host sends it to another host. */
    TUNNEL,
    /** The host sends it into a physical network. */
    PHYSICAL,
    /** A VM receives it. */
    DELIVERY
  }

  /**
   * One step of a packet.
   *
   * @param reply whether it is a step of the reply
   * @param host its name; empty if the text names it
   * @param text such as "switch blue"
   * @param row what decided, such as an access rule
   * @param flows those that the packet passes from this step to the next one, with their actions
   */
  public record Step(
      boolean reply,
      String host,
      StepKind kind,
      String text,
      Optional<RowId> row,
      List<String> flows) {
    public Step {
      flows = List.copyOf(flows);
    }

    /** A step without flows and without a row. */
    public Step(boolean reply, String host, StepKind kind, String text) {
      this(reply, host, kind, text, Optional.empty(), List.of());
    }

    /** The same step with other flows. */
    public Step withFlows(List<String> now) {
      return new Step(reply, host, kind, text, row, now);
    }
  }

  /**
   * The answer to a question.
   *
   * @param revision the revision whose flows were used
   * @param works whether packets arrive and replies return
   * @param verdict the result or its cause, in a sentence
   * @param steps what happens to the packet and then to its reply
   * @param flows all flows on the way, for experts
   * @param assumptions what the verdict depends on, although no row determines it
   * @param live what the switches do, if they were examined
   */
  public record Answer(
      long revision,
      boolean works,
      String verdict,
      List<Step> steps,
      String flows,
      List<String> assumptions,
      Optional<LivePath> live) {
    public Answer {
      assumptions = List.copyOf(assumptions);
      steps = List.copyOf(steps);
    }

    /** An answer without assumptions, for which no switches were examined. */
    public Answer(long revision, boolean works, String verdict, List<Step> steps, String flows) {
      this(revision, works, verdict, steps, flows, List.of(), Optional.empty());
    }
  }

  /**
   * How the switches are examined.
   *
   * @param time how long their counters are watched; zero only compares their flows
   */
  public record Watch(CounterReader counters, Duration time) {}

  /** Answers questions. */
  @FunctionalInterface
  public interface Source {
    /**
     * @param words such as "vm1 vm2 tcp 443"
     * @param watch how to examine the switches; empty if their plans are enough
     * @return fails with an {@link IllegalArgumentException} if the words are no question
     */
    CompletableFuture<Answer> ask(List<String> words, Optional<Watch> watch);

    /**
     * Traces one packet from a port.
     *
     * @param packet such as "eth 0a:01 > 0a:02 ip 10.0.0.1 > 10.0.0.2 icmp echo"
     * @param states the states of its connection, such as "est,rpl"; none for a new connection
     * @return fails with an {@link IllegalArgumentException} if this is no packet of a port
     */
    default CompletableFuture<Answer> trace(String port, String packet, List<String> states) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("packets cannot be traced here"));
    }

    /** Captures real packets, if there are switches. */
    default Optional<PacketCaptures> captures() {
      return Optional.empty();
    }

    /**
     * Applies a transaction to the newest compiled revision, without committing it.
     *
     * @param revision that revision is at least this one
     */
    default CompletableFuture<Forecast> forecast(Transaction transaction, long revision) {
      return CompletableFuture.failedFuture(
          Store.UnavailableException.untouched("the compiler has not started yet"));
    }
  }

  private static final Source ABSENT =
      (words, watch) ->
          CompletableFuture.failedFuture(
              new IllegalStateException("the compiler has not started yet"));

  private final Supplier<Optional<Source>> source;

  /**
   * @param source empty while no compiler runs
   */
  public Reachability(Supplier<Optional<Source>> source) {
    this.source = source;
  }

  /** Asks a compiler that runs already. */
  public static Reachability of(Source source) {
    return new Reachability(() -> Optional.of(source));
  }

  /** Traces one packet; see {@link Source}. */
  public CompletableFuture<Answer> trace(String port, String packet, List<String> states) {
    return source.get().orElse(ABSENT).trace(port, packet, states);
  }

  /** Tells what a transaction would do; see {@link Source}. */
  public CompletableFuture<Forecast> forecast(Transaction transaction, long revision) {
    return source.get().orElse(ABSENT).forecast(transaction, revision);
  }

  /** Captures real packets; empty while no compiler runs. */
  public Optional<PacketCaptures> captures() {
    return source.get().flatMap(Source::captures);
  }

  /** Returns the steps as lines of text, with a line before those of the reply. */
  public static List<String> lines(List<Step> steps) {
    var lines = new ArrayList<String>(steps.size() + 1);
    boolean reply = false;
    for (var step : steps) {
      if (step.reply() && !reply) {
        lines.add("the reply:");
      }
      reply = step.reply();
      lines.add((step.host().isEmpty() ? "" : step.host() + ": ") + step.text());
    }
    return lines;
  }

  /** Asks a question; see {@link Source}. */
  public CompletableFuture<Answer> ask(List<String> words, Optional<Watch> watch) {
    return source.get().orElse(ABSENT).ask(words, watch);
  }
}
