package io.heddle.northbound.raft.cluster;

import io.heddle.northbound.raft.cluster.ClusterIdentity.Stage;
import io.heddle.northbound.raft.message.MemberReport;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Decides what a member does before it takes part in Raft, from its own {@link ClusterIdentity} and
 * the reports of the others. A cluster is bootstrapped once, when all of its members are running
 * without data: the first by name proposes a cluster ID, the others accept it, and when the first
 * has heard that from all of them, the cluster exists. So a member with an empty folder is new or
 * has lost its data if the cluster exists already. It must then join, and not vote before it has
 * all entries that it may have acknowledged.
 *
 * @param self this member's name
 * @param all the names of all configured members, including this one
 */
public record Bootstrap(String self, SortedSet<String> all) {
  /** The next step of this member. */
  sealed interface Step {}

  /** Write this identity, then decide again. */
  public record Write(ClusterIdentity identity) implements Step {}

  /** Take part with the data in the folder. */
  public record Start() implements Step {}

  /** Take part after all data is fetched from the others. */
  public record Join(UUID cluster) implements Step {}

  /** Decide again when there are new reports from the others. */
  public record Wait(String why) implements Step {}

  /** This member cannot take part in the cluster. */
  public record Refuse(String why) implements Step {}

  /**
   * @param own the cluster identity in this member's folder
   * @param voters the voters as this member's Raft configuration has them; empty if it has none
   * @param reports the recent reports of the other members, by name
   * @param identity creates the ID of a new cluster
   */
  public Step next(
      Optional<ClusterIdentity> own,
      Set<String> voters,
      Map<String, MemberReport> reports,
      Supplier<UUID> identity) {
    var others = new TreeMap<>(reports);
    others.keySet().retainAll(all);
    others.remove(self);
    if (own.isPresent() && own.get().founded()) {
      return restart(own.get(), voters.isEmpty() ? all : voters, others);
    }
    var founded = founded(others.values());
    if (founded.size() > 1) {
      return new Refuse("the other members belong to different clusters: " + describe(others));
    }
    if (!founded.isEmpty()) {
      return join(own, founded.iterator().next());
    }
    if (own.isPresent() && own.get().stage() == Stage.JOINING) {
      return new Wait("no other member of cluster " + own.get().cluster() + " answers");
    }
    return propose(own, others, identity);
  }

  private Step join(Optional<ClusterIdentity> own, UUID cluster) {
    if (own.filter(c -> c.cluster().equals(cluster) && c.stage() == Stage.ACCEPTED).isPresent()) {
      return new Write(new ClusterIdentity(cluster, Stage.FOUNDED));
    }
    if (own.filter(c -> c.stage() == Stage.JOINING && !c.cluster().equals(cluster)).isPresent()) {
      return new Refuse(
          "it was joining cluster "
              + own.get().cluster()
              + ", but the others belong to cluster "
              + cluster);
    }
    return new Join(cluster);
  }

  private Step propose(
      Optional<ClusterIdentity> own, Map<String, MemberReport> others, Supplier<UUID> identity) {
    if (self.equals(all.first())) {
      if (own.isEmpty()) {
        return new Write(new ClusterIdentity(identity.get(), Stage.PROPOSED));
      }
      var proposed = own.get().cluster();
      boolean agreed =
          others.size() == all.size() - 1
              && others.values().stream().allMatch(s -> proposed.equals(cluster(s)));
      return agreed
          ? new Write(new ClusterIdentity(proposed, Stage.FOUNDED))
          : new Wait(
              "a new cluster starts when all its members are reachable: " + describe(others));
    }
    var proposal = Optional.ofNullable(others.get(all.first())).map(Bootstrap::cluster);
    if (proposal.isPresent() && !proposal.equals(own.map(ClusterIdentity::cluster))) {
      return new Write(new ClusterIdentity(proposal.get(), Stage.ACCEPTED));
    }
    return new Wait("a new cluster starts when all its members are reachable: " + describe(others));
  }

  /**
   * A member with data starts when a majority of the voters of its cluster answers; before that,
   * nothing could be committed anyway. The configuration may also list members that have yet to
   * join. If no other voter answers, a majority of the configured members must be in its cluster
   * too, because they may have formed another one.
   */
  private Step restart(ClusterIdentity own, Set<String> voters, Map<String, MemberReport> others) {
    var same = new TreeMap<>(others);
    same.values().removeIf(s -> !own.cluster().equals(cluster(s)));
    long foreign = others.values().stream().filter(MemberReport::getFounded).count();
    foreign -= same.values().stream().filter(MemberReport::getFounded).count();
    if (2 * foreign > all.size()) {
      return new Refuse(
          "its data belongs to cluster "
              + own.cluster()
              + ", but the data of the others does not: "
              + describe(others));
    }
    // A replaced leader may not know a member that has joined since.
    var leader =
        leader(same.values())
            .filter(l -> same.values().stream().allMatch(s -> s.getTerm() <= l.getTerm()));
    if (leader.filter(s -> !s.getKnownList().contains(self)).isPresent()) {
      return new Refuse(
          "it was removed from cluster "
              + own.cluster()
              + ". To join again it needs an empty store: run \"heddle resync\"");
    }
    long reachable = 1 + same.keySet().stream().filter(voters::contains).count();
    boolean recognised = reachable > 1 || 2 * (1 + same.size()) > all.size();
    if (2 * reachable <= voters.size() || !recognised) {
      return new Wait("no majority of cluster " + own.cluster() + " answers: " + describe(others));
    }
    return unreachableLeader(same)
        .<Step>map(l -> new Wait(l + " leads, but has not confirmed this member yet"))
        .orElseGet(Start::new);
  }

  /** The member that reports itself as the leader, in the highest term. */
  public static Optional<MemberReport> leader(Collection<MemberReport> reports) {
    return reports.stream()
        .filter(s -> s.getLeader().equals(s.getMember()))
        .max(Comparator.comparingLong(MemberReport::getTerm));
  }

  /**
   * A member that others follow and that has not answered. If it is gone, they will soon follow
   * another.
   */
  private Optional<String> unreachableLeader(Map<String, MemberReport> others) {
    return others.values().stream()
        .map(MemberReport::getLeader)
        .filter(l -> all.contains(l) && !l.equals(self) && !others.containsKey(l))
        .findFirst();
  }

  private static SortedSet<UUID> founded(Collection<MemberReport> reports) {
    return reports.stream()
        .filter(MemberReport::getFounded)
        .map(Bootstrap::cluster)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static UUID cluster(MemberReport report) {
    return report.getCluster().isEmpty() ? null : UUID.fromString(report.getCluster());
  }

  private String describe(Map<String, MemberReport> others) {
    return all.stream()
        .filter(m -> !m.equals(self))
        .map(m -> m + " " + state(Optional.ofNullable(others.get(m))))
        .collect(Collectors.joining(", "));
  }

  private static String state(Optional<MemberReport> report) {
    return report
        .map(
            s ->
                s.getCluster().isEmpty()
                    ? "has no data"
                    : (s.getFounded() ? "belongs to cluster " : "proposes cluster ")
                        + s.getCluster())
        .orElse("does not answer");
  }
}
