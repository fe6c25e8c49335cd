package io.heddle.northbound.raft.server;

import io.heddle.model.cluster.Cluster;
import io.heddle.model.store.Store.UnavailableException;
import io.heddle.northbound.raft.cluster.FailureDetector;
import io.heddle.northbound.raft.message.MemberReport;
import io.heddle.northbound.raft.settings.StoreSettings;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The cluster as this member reports it: from Raft's configuration and the last reports of the
 * others.
 */
public final class ClusterStatus implements Cluster {
  private final StoreSettings settings;
  private final UUID id;
  private final MemberView members;
  private final FailureDetector failureDetector;
  private final Supplier<MemberReport> own;
  private final Function<String, CompletableFuture<Void>> removal;

  public ClusterStatus(
      StoreSettings settings,
      UUID id,
      MemberView members,
      FailureDetector failureDetector,
      Supplier<MemberReport> own,
      Function<String, CompletableFuture<Void>> removal) {
    this.settings = settings;
    this.id = id;
    this.members = members;
    this.failureDetector = failureDetector;
    this.own = own;
    this.removal = removal;
  }

  @Override
  public UUID id() {
    return id;
  }

  @Override
  public String self() {
    return settings.member();
  }

  @Override
  public long term() {
    return members.view().term();
  }

  @Override
  public List<Member> members() {
    var view = members.view();
    var reports = failureDetector.reports();
    if (!failureDetector.isClosed()) {
      reports.put(self(), own.get());
    }
    return members.all().stream()
        .map(
            name -> {
              var report = Optional.ofNullable(reports.get(name));
              return new Member(
                  name,
                  failureDetector.address(name).or(() -> report.flatMap(this::address)),
                  view.members().contains(name),
                  report.isPresent(),
                  view.leader().filter(name::equals).isPresent(),
                  report.map(s -> new Reached(s.getRevision(), s.getEntry(), s.getVersion())));
            })
        .toList();
  }

  @Override
  public List<String> known() {
    return members.known();
  }

  @Override
  public Optional<String> refusal(String member) {
    return failureDetector.refusal(member);
  }

  @Override
  public Set<String> diverged() {
    var diverged = members.all();
    diverged.removeIf(
        name ->
            name.equals(self()) ? !own.get().getDiverged() : !failureDetector.hasDiverged(name));
    return diverged;
  }

  private Optional<String> address(MemberReport report) {
    return settings.address().map(a -> report.getHost() + ":" + report.getPort());
  }

  @Override
  public CompletableFuture<Void> remove(String name) {
    var all = members();
    var member = all.stream().filter(m -> m.name().equals(name)).findFirst();
    if (member.isEmpty()) {
      return refused(
          "there is no member %s; the members are %s"
              .formatted(name, all.stream().map(Member::name).toList()));
    }
    if (member.get().live()) {
      return refused("member " + name + " is live: stop it first");
    }
    var lacking = members.lacking();
    if (lacking.isPresent()) {
      return CompletableFuture.failedFuture(UnavailableException.untouched(lacking.get()));
    }
    return removal
        .apply(name)
        .exceptionallyCompose(
            e ->
                CompletableFuture.failedFuture(
                    new UnavailableException(
                        "member " + name + " may or may not have been removed: " + e.getMessage(),
                        e)));
  }

  private static CompletableFuture<Void> refused(String why) {
    return CompletableFuture.failedFuture(new IllegalArgumentException(why));
  }
}
