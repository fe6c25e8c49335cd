package io.heddle.northbound.raft.cluster;

import com.google.common.collect.Maps;
import io.heddle.northbound.raft.log.DurableFiles;
import io.heddle.northbound.raft.message.MemberReport;
import io.heddle.northbound.raft.state.HistoryHashes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether this member's history differs from the cluster's, without trusting Raft: it
 * compares its {@link HistoryHashes} with those in the heartbeats of the others. A file keeps the
 * verdict across restarts.
 */
public final class Divergence {
  private static final Logger LOG = LoggerFactory.getLogger(Divergence.class);
  public static final String FILE = "diverged";

  private final Path file;
  private final HistoryHashes hashes;

  /** The hashes of members that are ahead, until this member has applied their entries. */
  private final Map<String, HistoryHashes.Point> ahead = new HashMap<>();

  /** For each live voter, the first entry with another hash, and the last with the same. */
  private final Map<String, Long> differing = new ConcurrentSkipListMap<>();

  private final Map<String, Long> agreeing = new HashMap<>();
  private volatile long agreedEntry;
  private volatile Optional<String> verdict;

  /**
   * @param folder contains the log
   */
  public Divergence(Path folder, HistoryHashes hashes) throws IOException {
    this.file = folder.resolve(FILE);
    this.hashes = hashes;
    this.verdict =
        Files.exists(file)
            ? Optional.of(new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip())
            : Optional.empty();
  }

  /** Why this member must not take part, if it has diverged. */
  public Optional<String> verdict() {
    return verdict;
  }

  /**
   * Describes a difference from other members. Either side may be wrong until a majority decides.
   */
  public Optional<String> suspicion() {
    return Optional.of(String.join(" and ", differing.keySet()))
        .filter(names -> !names.isEmpty())
        .map(
            names ->
                "its history differs from that of "
                    + names
                    + "; start all members, so that the majority can stop the diverged one, and run \"heddle resync\" there");
  }

  /** The last entry after which a majority is known to have had this member's hash. */
  public long agreedEntry() {
    return agreedEntry;
  }

  /**
   * Compares the reports of the live members. This member has diverged if a majority has another
   * history, and the same one. So the members that continue can always replace its store.
   */
  public void compare(Map<String, MemberReport> reports, Set<String> voters) {
    var hashed =
        Maps.filterValues(
            reports, report -> report.getHashedEntry() > 0 && voters.contains(report.getMember()));
    Stream.of(ahead, differing, agreeing)
        .forEach(known -> known.keySet().retainAll(hashed.keySet()));
    hashed.forEach(this::compare);
    agreedEntry =
        agreeing.values().stream()
            .sorted(Comparator.reverseOrder())
            .skip(Math.max(0, voters.size() / 2 - 1))
            .findFirst()
            .orElse(0L);
    var united =
        Maps.filterEntries(
            differing, other -> hashed.get(other.getKey()).getAgreedEntry() >= other.getValue());
    if (2 * united.size() > voters.size()) {
      record("its history differs from that of " + String.join(" and ", united.keySet()));
    }
  }

  private void compare(String member, MemberReport report) {
    var point =
        ahead.computeIfAbsent(
            member, none -> new HistoryHashes.Point(report.getHashedEntry(), report.getHash()));
    if (point.entry() > hashes.last().entry()) {
      return;
    }
    var same = hashes.agrees(ahead.remove(member));
    if (same.orElse(false)) {
      differing.remove(member);
      agreeing.put(member, point.entry());
    } else if (same.isPresent()) {
      differing.putIfAbsent(member, point.entry());
    }
  }

  public void record(String why) {
    if (verdict.isEmpty()) {
      verdict = Optional.of(why);
      try {
        DurableFiles.replace(file, (why + "\n").getBytes(StandardCharsets.UTF_8));
      } catch (IOException e) {
        LOG.error("Cannot write {}, so this member will take part again after a restart", file, e);
      }
    }
  }
}
