package io.heddle.compiler;

import com.google.protobuf.InvalidProtocolBufferException;
import io.heddle.model.analysis.Forecast;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.progress.PlanHashes;
import io.heddle.v1.ChangePlan;
import io.heddle.v1.HostFlows;
import io.heddle.v1.Transaction;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Answers questions about the plans of all chassis. A member has only those of its {@link Share},
 * and asks the other members about the rest. A question begins with the revision that they must
 * have compiled.
 */
public final class ClusterPlans implements AutoCloseable {
  /**
   * Time for other members to count the flows that a transaction would change, besides twice the
   * time that this member has needed.
   */
  public static final Duration FORECAST_TIME = Duration.ofSeconds(10);

  /** Time for other members to send the hashes of their plans. */
  public static final Duration HASHES_TIME = Duration.ofMillis(250);

  /** How often the hashes are requested while commits keep the members at different revisions. */
  public static final int HASH_ROUNDS = 3;

  private static final int HASH_BYTES = 3 * Long.BYTES;

  private final CompileLoop compiler;
  private final Supplier<Set<String>> others;
  private final MemberQuestions forecasts;
  private final MemberQuestions hashes;

  /**
   * @param others returns the other members that respond
   */
  public ClusterPlans(
      CompileLoop compiler, Supplier<Set<String>> others, MemberMessenger messenger) {
    this.compiler = compiler;
    this.others = others;
    var scheduler = compiler.scheduler();
    this.forecasts = new MemberQuestions("forecast", messenger, scheduler, this::ownForecast);
    this.hashes = new MemberQuestions("plan-hashes", messenger, scheduler, this::ownHashes);
  }

  /**
   * Tells what a transaction would do. Other members count the flows of their chassis, in their
   * newest revision. This member compiles the plans of chassis that no member reports.
   */
  CompletableFuture<Forecast> forecast(Transaction transaction, long revision) {
    var reported = new ConcurrentHashMap<String, HostFlows>();
    long begun = compiler.scheduler().nanos();
    return compiler
        .forecast(transaction, revision, Set.of())
        .thenCompose(
            own ->
                askForecasts(transaction, own, begun, reported)
                    .thenCompose(asked -> complete(transaction, own, Map.copyOf(reported))));
  }

  private CompletableFuture<Void> askForecasts(
      Transaction transaction, PartialForecast own, long begun, Map<String, HostFlows> reported) {
    if (own.foreign().isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    var bytes = transaction.toByteArray();
    var question =
        ByteBuffer.allocate(Long.BYTES + bytes.length).putLong(own.revision()).put(bytes);
    return forecasts.ask(
        question.array(),
        others.get(),
        FORECAST_TIME.plusNanos(2 * (compiler.scheduler().nanos() - begun)),
        answer -> {
          try {
            ChangePlan.parseFrom(answer)
                .getHostsList()
                .forEach(host -> reported.put(host.getChassis(), host));
          } catch (InvalidProtocolBufferException malformed) {
            return false;
          }
          return own.missing(reported).isEmpty();
        });
  }

  private CompletableFuture<Forecast> complete(
      Transaction transaction, PartialForecast own, Map<String, HostFlows> reported) {
    var missing = own.missing(reported);
    return missing.isEmpty()
        ? CompletableFuture.completedFuture(own.with(reported))
        : compiler
            .forecast(transaction, own.revision(), missing)
            .thenCompose(wider -> complete(transaction, wider, reported));
  }

  private CompletableFuture<byte[]> ownForecast(byte[] question) {
    var rest = ByteBuffer.wrap(question);
    try {
      long revision = rest.getLong();
      return compiler
          .forecast(Transaction.parseFrom(rest), revision, Set.of())
          .thenApply(
              own -> ChangePlan.newBuilder().addAllHosts(own.counted()).build().toByteArray());
    } catch (InvalidProtocolBufferException malformed) {
      return CompletableFuture.failedFuture(malformed);
    }
  }

  /**
   * The hashes of all plans in one revision; {@link PlanHashes#NONE} if the members do not report
   * them. Compiling the missing plans would cost too much for a question that monitors repeat.
   */
  public CompletableFuture<PlanHashes> hashes() {
    return hashes(0, HASH_ROUNDS);
  }

  /** The hashes of this member's plans, and the number of all chassis. */
  private record Own(PlanHashes hashes, int chassis) {}

  private CompletableFuture<PlanHashes> hashes(long revision, int rounds) {
    return compiler
        .read(revision, network -> new Own(network.hashes(), network.chassis().size()))
        .thenCompose(
            own ->
                own.hashes().chassis().size() == own.chassis()
                    ? CompletableFuture.completedFuture(own.hashes())
                    : askHashes(own, rounds));
  }

  private CompletableFuture<PlanHashes> askHashes(Own own, int rounds) {
    long revision = own.hashes().revision();
    var all = new ConcurrentHashMap<>(own.hashes().chassis());
    var newest = new AtomicLong(revision);
    var asked =
        hashes.ask(
            ByteBuffer.allocate(Long.BYTES).putLong(revision).array(),
            others.get(),
            HASHES_TIME,
            answer -> {
              var rest = ByteBuffer.wrap(answer);
              long theirs = rest.getLong();
              if (theirs > revision) {
                newest.set(theirs);
                return true;
              }
              while (theirs == revision && rest.remaining() >= HASH_BYTES) {
                all.putIfAbsent(new UUID(rest.getLong(), rest.getLong()), rest.getLong());
              }
              return all.size() == own.chassis();
            });
    return asked.thenCompose(
        ended -> {
          if (all.size() == own.chassis()) {
            return CompletableFuture.completedFuture(new PlanHashes(revision, all));
          }
          return newest.get() > revision && rounds > 1
              ? hashes(newest.get(), rounds - 1)
              : CompletableFuture.completedFuture(PlanHashes.NONE);
        });
  }

  private CompletableFuture<byte[]> ownHashes(byte[] question) {
    return compiler
        .read(ByteBuffer.wrap(question).getLong(), Network::hashes)
        .thenApply(ClusterPlans::encode);
  }

  private static byte[] encode(PlanHashes own) {
    var answer = ByteBuffer.allocate(Long.BYTES + HASH_BYTES * own.chassis().size());
    answer.putLong(own.revision());
    own.chassis()
        .forEach(
            (chassis, hash) ->
                answer
                    .putLong(chassis.getMostSignificantBits())
                    .putLong(chassis.getLeastSignificantBits())
                    .putLong(hash));
    return answer.array();
  }

  @Override
  public void close() {
    forecasts.close();
    hashes.close();
  }
}
