package io.heddle.northbound.raft.server;

import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.cluster.impl.RaftClusterContext;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.protocol.ConfigurationResponse;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.log.entry.ConfigurationEntry;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.protocols.raft.storage.system.Configuration;
import io.atomix.storage.journal.Indexed;
import io.heddle.northbound.raft.log.DurableLog;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The list of members that is in force: the last one in the log, committed or not (Ongaro, section
 * 4.1). The library's followers take it from a separate message instead, so it would neither
 * outlast a restart nor end with its entry. Changes run on Raft's thread.
 */
final class Configurations {
  private final RaftContext raft;
  private final DurableLog log;

  /** The lists in the log that are not known to be committed, by their entries. */
  private final NavigableMap<Long, Configuration> uncommitted = new TreeMap<>();

  Configurations(RaftContext raft, DurableLog log) {
    this.raft = raft;
    this.log = log;
    readLog();
  }

  /** The names of the members of a list that have a vote. */
  static SortedSet<String> voters(Collection<RaftMember> members) {
    return names(
        members.stream().filter(member -> member.getType() == RaftMember.Type.ACTIVE).toList());
  }

  static SortedSet<String> names(Collection<RaftMember> members) {
    return members.stream()
        .map(member -> member.memberId().id())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** The members in force. Any thread may call this. */
  synchronized Collection<RaftMember> members() {
    return Optional.ofNullable(raft.getCluster().getConfiguration())
        .map(Configuration::members)
        .orElse(List.of());
  }

  /** The members in force, and one whose removal may still be undone. Any thread may call this. */
  SortedSet<String> known() {
    var known = names(members());
    committed().ifPresent(list -> known.addAll(names(list.members())));
    return known;
  }

  /** Empty until this member has founded or joined a cluster. */
  Optional<Configuration> committed() {
    return Optional.ofNullable(raft.getMetaStore().loadConfiguration());
  }

  boolean isChanging() {
    return !uncommitted.isEmpty();
  }

  /** Takes a committed list, whose entry this member may never get. */
  void adopt(Configuration committed) {
    log.writer().durably(() -> raft.getMetaStore().storeConfiguration(committed));
    enforce();
  }

  /** Takes the committed list in the leader's reply. */
  void adopt(ConfigurationResponse reply) {
    adopt(new Configuration(reply.index(), reply.term(), reply.timestamp(), reply.members()));
  }

  void appended(Indexed<? extends RaftLogEntry> entry) {
    if (entry.entry() instanceof ConfigurationEntry change) {
      uncommitted.put(
          entry.index(),
          new Configuration(entry.index(), change.term(), change.timestamp(), change.members()));
      enforce();
    }
  }

  void truncated(long index) {
    uncommitted.tailMap(index, false).clear();
    enforce();
  }

  void commit(long index) {
    Optional.ofNullable(uncommitted.floorEntry(index)).ifPresent(entry -> adopt(entry.getValue()));
  }

  private void readLog() {
    long known =
        Math.max(log.writer().committed(), committed().map(Configuration::index).orElse(0L));
    try (RaftLogReader reader = log.openReader(known + 1)) {
      reader.forEachRemaining(this::appended);
    }
  }

  private synchronized void enforce() {
    committed().ifPresent(stored -> uncommitted.headMap(stored.index(), true).clear());
    var last =
        Optional.ofNullable(uncommitted.lastEntry()).map(Map.Entry::getValue).or(this::committed);
    var cluster = raft.getCluster();
    if (last.isPresent() && !last.get().equals(cluster.getConfiguration())) {
      log.releaseBuffers();
      forgetList(cluster);
      cluster.configure(last.get());
    }
  }

  /** The library ignores a list that is older than its own, and has no way to go back. */
  private static void forgetList(RaftClusterContext cluster) {
    try {
      var field = RaftClusterContext.class.getDeclaredField("configuration");
      field.setAccessible(true);
      field.set(cluster, null);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Heddle does not support this release of Atomix", e);
    }
  }
}
