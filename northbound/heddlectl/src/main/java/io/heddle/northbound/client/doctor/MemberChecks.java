package io.heddle.northbound.client.doctor;

import io.heddle.model.net.AddressText;
import io.heddle.v1.Installation;
import io.heddle.v1.MemberActivity;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/** Checks the settings and the machine of each member. */
record MemberChecks(Evidence evidence) {
  private static final String HERE = "this machine";

  /** Certificates that expire soon are problems, which the members report themselves. */
  Result tls() {
    var findings = new ArrayList<Finding>();
    evidence
        .installations()
        .forEach(
            (member, installation) -> {
              var plain =
                  installation.getListenersList().stream()
                      .filter(listener -> !listener.getTls() && !isLoopback(listener.getAddress()))
                      .map(Installation.Listener::getName)
                      .toList();
              if (!plain.isEmpty()) {
                findings.add(
                    new Finding(
                        member,
                        "other machines can connect without TLS to " + String.join(", ", plain),
                        "install certificates (security.md in the manual), and set "
                            + String.join(".tls, ", plain)
                            + ".tls to true"));
              }
            });
    var summary =
        evidence.activity().getMembersList().stream()
            .map(MemberActivity::getCertificateExpires)
            .filter(end -> end != 0)
            .min(Long::compare)
            .map(end -> "the members' certificates are valid until " + Instant.ofEpochSecond(end));
    return new Result(summary.orElse("no endpoint is open to other machines"), findings);
  }

  /** Compares each clock with the median, so that one wrong clock is one finding. */
  Result clocks() {
    var clocks = new ArrayList<Map.Entry<String, Long>>();
    clocks.add(Map.entry(HERE, evidence.asked().plus(evidence.took().dividedBy(2)).toEpochMilli()));
    evidence
        .installations()
        .forEach(
            (member, installation) ->
                clocks.add(Map.entry(member, installation.getClockMilliseconds())));
    clocks.sort(Map.Entry.comparingByValue());
    var median = clocks.get(clocks.size() / 2);
    long allowed = DoctorLimits.CLOCK_DIFFERENCE.plus(evidence.took()).toMillis();
    var findings = new ArrayList<Finding>();
    for (var clock : clocks) {
      long ahead = clock.getValue() - median.getValue();
      if (Math.abs(ahead) > allowed) {
        findings.add(
            new Finding(
                clock.getKey(),
                "its clock is %d s %s that of %s"
                    .formatted(
                        Math.round(Math.abs(ahead) / 1e3),
                        ahead > 0 ? "ahead of" : "behind",
                        median.getKey()),
                "synchronise both, for instance with timedatectl set-ntp true"));
      }
    }
    return new Result("the members agree with " + HERE, findings);
  }

  Result disk() {
    var findings = new ArrayList<Finding>();
    evidence
        .installations()
        .forEach(
            (member, installation) -> {
              if (installation.getFreeDiskBytes() < DoctorLimits.FREE_DISK_BYTES) {
                findings.add(
                    new Finding(
                        member,
                        "only "
                            + size(installation.getFreeDiskBytes())
                            + " are free for "
                            + installation.getStoreFolder(),
                        "keep "
                            + size(DoctorLimits.FREE_DISK_BYTES)
                            + " free on that file system, but delete nothing in that folder"));
              }
            });
    return new Result(
        "at least " + size(values(Installation::getFreeDiskBytes).min().orElse(0)) + " free",
        findings);
  }

  /** One member with a schedule suffices. Backups that fail are problems. */
  Result backups() {
    var scheduled = evidence.installations();
    scheduled.values().removeIf(installation -> !installation.hasBackups());
    var findings = new ArrayList<Finding>();
    if (scheduled.isEmpty()) {
      findings.add(
          new Finding(
              "cluster",
              "no member that answers has scheduled backups",
              "set backup.interval, for instance to 24h, and restart the member"));
    }
    scheduled.forEach(
        (member, installation) -> {
          if (isOverdue(installation) && !installation.getBackups().getFailing()) {
            findings.add(
                new Finding(
                    member,
                    "its backup is overdue",
                    "check that the file system of "
                        + installation.getBackups().getFolder()
                        + " answers, and see heddlectl log"));
          }
        });
    var all = scheduled.values().stream().map(Installation::getBackups).toList();
    var best =
        all.stream()
            .filter(backups -> backups.getNewest() != 0)
            .max(
                Comparator.comparingLong(Installation.Backups::getRevision)
                    .thenComparingLong(Installation.Backups::getNewest))
            .map(MemberChecks::describe);
    if (!all.isEmpty() && all.stream().allMatch(Installation.Backups::getLacksMost)) {
      findings.add(
          new Finding(
              "cluster",
              "most rows are in no scheduled backup" + best.map(text -> ": " + text).orElse(""),
              "run heddlectl backup --stale-ok FILE now, and copy the file to another machine"));
    }
    return new Result(best.orElse("the first one is being written"), findings);
  }

  private static String describe(Installation.Backups backups) {
    var time = "the newest is from " + Instant.ofEpochSecond(backups.getNewest());
    int missing = backups.getMissingCommits();
    return backups.hasRevision()
        ? "%s, has revision %d and lacks %s"
            .formatted(
                time,
                backups.getRevision(),
                missing == 0 ? "no commit" : missing == 1 ? "1 commit" : missing + " commits")
        : time;
  }

  Result heap() {
    var findings = new ArrayList<Finding>();
    evidence
        .installations()
        .forEach(
            (member, installation) -> {
              if (heapPercent(installation) > DoctorLimits.LIVE_HEAP_PERCENT) {
                findings.add(
                    new Finding(
                        member,
                        "%d %% of its heap of %s stay in use"
                            .formatted(
                                heapPercent(installation), size(installation.getHeapBytes())),
                        "set HEDDLE_HEAP to %dm or more, and restart the member"
                            .formatted(2 * (installation.getHeapBytes() >> 20))));
              }
            });
    return new Result(
        "at most " + values(MemberChecks::heapPercent).max().orElse(0) + " % stay in use",
        findings);
  }

  private LongStream values(ToLongFunction<Installation> value) {
    return evidence.installations().values().stream().mapToLong(value);
  }

  private static boolean isOverdue(Installation installation) {
    var backups = installation.getBackups();
    long late =
        installation.getClockMilliseconds() / 1000
            - backups.getNewest()
            - backups.getIntervalSeconds();
    return Math.min(late, installation.getUptimeSeconds()) > DoctorLimits.BACKUP_DELAY.toSeconds();
  }

  private static long heapPercent(Installation installation) {
    return 100 * installation.getLiveHeapBytes() / Math.max(1, installation.getHeapBytes());
  }

  private static boolean isLoopback(String address) {
    return address.equals("localhost")
        || AddressText.address(address).filter(ip -> ip.isLoopback()).isPresent();
  }

  private static String size(long bytes) {
    return bytes < 10L << 30 ? (bytes >> 20) + " MiB" : (bytes >> 30) + " GiB";
  }
}
