package io.heddle.northbound.raft.cluster;

import com.google.common.collect.Maps;
import io.heddle.northbound.raft.log.DurableFiles;
import io.heddle.northbound.raft.message.MemberReport;
import io.heddle.northbound.raft.state.HistoryHashes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether this member's history differs from the cluster's, without trusting Raft: it
 * compares its {@link HistoryHashes} with those in the heartbeats of the others. A file keeps the
 * verdict across restarts.
 */
public final class Divergence {
  private static final Logger LOG = LoggerFactory.getLogger(Divergence.class);
  private static final String FILE = "diverged";

  private final Path file;
  private final HistoryHashes hashes;

  /** The hashes of members that are ahead, until this member has applied their entries. */
  private final Map<String, HistoryHashes.Point> ahead = new HashMap<>();

  private final Set<String> differing = new ConcurrentSkipListSet<>();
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

  /** Describes a difference from a minority. Either side may be wrong until a majority decides. */
  public Optional<String> suspicion() {
    return Optional.of(String.join(" and ", differing))
        .filter(names -> !names.isEmpty())
        .map(
            names ->
                "its history differs from that of "
                    + names
                    + "; start all members, so that the majority can stop the diverged one, and run \"heddle resync\" there");
  }

  /** Compares the reports of the live members. This member has diverged if a majority differs. */
  public void compare(Map<String, MemberReport> reports, Set<String> voters) {
    var hashed =
        Maps.filterValues(
            reports, report -> report.getHashedEntry() > 0 && voters.contains(report.getMember()));
    ahead.keySet().retainAll(hashed.keySet());
    differing.retainAll(hashed.keySet());
    hashed.forEach(
        (member, report) -> {
          ahead.putIfAbsent(
              member, new HistoryHashes.Point(report.getHashedEntry(), report.getHash()));
          if (ahead.get(member).entry() <= hashes.last().entry()) {
            hashes
                .agrees(ahead.remove(member))
                .ifPresent(
                    same -> {
                      if (same) {
                        differing.remove(member);
                      } else {
                        differing.add(member);
                      }
                    });
          }
        });
    if (2 * differing.size() > voters.size()) {
      record("its history differs from that of " + String.join(" and ", differing));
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
