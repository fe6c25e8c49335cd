package io.heddle.northbound.authority;

import com.google.common.net.HostAndPort;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.schema.Row;
import io.heddle.model.store.Edit;
import io.heddle.model.wiring.Replication;
import io.heddle.northbound.access.AccessControl;
import io.heddle.northbound.access.Role;
import io.heddle.northbound.authority.DueCommits.Task;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Assembly;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.tls.Enrolled;
import io.heddle.tls.Tls;
import io.heddle.tls.TlsPeer;
import io.heddle.v1.Chassis;
import io.heddle.v1.Identity;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a member in step with the identities: it applies roles and revocations, renews its own
 * certificate, and notes in its folder what the next start needs.
 */
public final class EnrolmentUpkeep implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EnrolmentUpkeep.class);
  private static final int BATCH = 1000;
  private static final String SOURCE = "enrolment";

  /** The time between two checks while there is work, or rows change. */
  private static final Duration TICK = Duration.ofSeconds(1);

  /** The time between two checks otherwise, for the clock and for files that were edited. */
  private static final Duration QUIET = Duration.ofSeconds(30);

  /** Certificates that expire within this time have missed their renewals for weeks. */
  private static final Duration OVERDUE = EnrolmentLimits.CERTIFICATE.dividedBy(2);

  private final ClusterFolder folder;
  private final Replication log;
  private final Tls tls;
  private final Problems problems;
  private final InstantSource clock;
  private final Assembly parts = new Assembly();
  private final Identity own;
  private final DueCommits commits;
  private final Loop loop;
  private final Alarm alarm;
  private volatile long checked;
  private List<Identity> applied = List.of();
  private List<Identity> saved = List.of();

  public EnrolmentUpkeep(
      ClusterFolder folder,
      Replication log,
      AccessControl access,
      Tls tls,
      Problems problems,
      Scheduler scheduler)
      throws IOException, GeneralSecurityException {
    this.folder = folder;
    this.log = log;
    this.tls = tls;
    this.problems = problems;
    this.clock = scheduler.clock();
    this.own = folder.own();
    this.commits = new DueCommits(scheduler::nanos);
    // The first member is used before it has its row.
    access.enrol(peer -> isOwn(peer) ? Optional.of(Role.ADMIN) : identities().role(peer));
    checkPeers();
    this.loop = parts.add(scheduler.loop("heddle-enrolment"));
    this.alarm = new Alarm(loop, scheduler::nanos, TICK, this::check);
    parts.add(log.store().listen((after, changes) -> committed(after.revision())));
    parts.add(log.membership().subscribe(view -> loop.execute(this::check)));
    loop.execute(this::check);
  }

  private void committed(long revision) {
    // The readiness check commits without a new revision.
    if (revision > checked) {
      alarm.soon();
    }
  }

  private boolean isOwn(TlsPeer peer) {
    return peer.enrolled().filter(enrolled -> enrolled.key().equals(own.getKey())).isPresent();
  }

  private Identities identities() {
    return new Identities(log.store().snapshot());
  }

  private void checkPeers() {
    tls.hosts().follow(this::refusedHost);
    tls.members().follow(peer -> identities().refusedMember(peer));
  }

  /** An empty network would delete a host's flows, also if the host is invited again. */
  private Optional<String> refusedHost(TlsPeer peer) {
    var identities = identities();
    boolean waits =
        identities.snapshot().rows(Chassis.class).isEmpty()
            || identities.named(peer.toString()).isEmpty();
    return waits && folder.isRecovering()
        ? Optional.of(
            "the recovered store lacks the networks of "
                + peer
                + "; leave the host as it is, and run \"heddlectl restore\"")
        : identities.refusedHost(peer);
  }

  private synchronized void check() {
    if (loop.isClosed()) {
      return;
    }
    alarm.after(QUIET);
    commits.beginCheck();
    var identities = identities();
    checked = identities.snapshot().revision();
    var all = identities.all();
    if (!all.equals(applied)) {
      checkPeers();
      applied = all;
    }
    var found = new ArrayList<Problem>();
    try {
      if (log.membership().view().leads()) {
        found.addAll(overdue(all));
        write(identities, all);
      }
      recover(identities).ifPresent(found::add);
      noteMembers();
      if (folder.renew(clock.instant())) {
        LOG.info("Renewed the certificate of this member");
      }
      if (!all.equals(saved) && log.membership().isCurrent()) {
        folder.replaceIdentities(all, identities.snapshot().revision());
        saved = all;
      }
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      found.add(
          new Problem(
              Impact.DEGRADED,
              "Controller",
              own.getName(),
              "cannot update "
                  + folder.path()
                  + ": "
                  + e.getMessage()
                  + "; check its owner and the free space"));
    }
    found.addAll(commits.endCheck());
    problems.replace(SOURCE, found);
    if (!found.isEmpty()
        || !commits.isEmpty()
        || !log.membership().isCurrent()
        || AuthorityReplacement.current(identities.snapshot()).isPresent()) {
      alarm.soon();
    }
  }

  /** Gives the first member its row, and removes the tunnels to revoked hosts. */
  private void write(Identities identities, List<Identity> all) {
    if (identities.named(own.getName()).isEmpty()) {
      commits.commit(
          new Task(Impact.DEGRADED, "Controller", own.getName(), "store its identity"),
          () -> log.store().commit(identities.writing(List.of(own))));
      return;
    }

    var rows = identities.snapshot();
    all.stream()
        .filter(identity -> identity.getRevoked() && isHost(identity))
        .flatMap(identity -> rows.rowByName(Chassis.class, identity.getName()).stream())
        // During a move, OVN would bring its own hosts back.
        .filter(chassis -> !RemoteChassis.is(chassis.uuid(), rows))
        .forEach(this::delete);
  }

  private void delete(Row chassis) {
    var action = "delete this revoked host, whose tunnels other hosts still accept";
    commits.commit(
        new Task(Impact.SECURITY, "Chassis", chassis.name(), action),
        () -> log.store().commit(Edit.observation(Edit.delete(Chassis.class, chassis.uuid()))));
  }

  /**
   * Lists only voters: at its next start, a member would wait for one that has never completed its
   * join.
   */
  private void noteMembers() throws IOException {
    var listed = folder.members();
    var members = new TreeMap<>(listed);
    var voters = log.membership().view().members();
    if (!voters.contains(own.getName())) {
      return;
    }
    for (var member : log.cluster().members()) {
      member
          .address()
          .map(EnrolmentUpkeep::bracketed)
          .ifPresent(address -> members.put(member.name(), address));
    }
    members.keySet().retainAll(voters);
    if (!members.equals(listed)) {
      folder.replaceMembers(members);
    }
  }

  private static String bracketed(String address) {
    int colon = address.lastIndexOf(':');
    return HostAndPort.fromParts(
            address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)))
        .toString();
  }

  /**
   * Gives a recovered store its former identities. Hosts wait for the chassis of the backup,
   * because an empty network would delete their flows.
   */
  private Optional<Problem> recover(Identities identities) throws IOException {
    var missing =
        folder.recovered().stream()
            .filter(
                old ->
                    !old.getName().equals(own.getName())
                        && identities.named(old.getName()).isEmpty())
            .map(
                old ->
                    old.getType().equals(own.getType())
                        ? Identities.withoutKey(old).setRevoked(true).build()
                        : old)
            .toList();
    boolean restored =
        !identities.snapshot().rows(Chassis.class).isEmpty()
            || folder.recovered().stream().noneMatch(old -> isHost(old) && !old.getKey().isEmpty());
    if (missing.isEmpty() && restored) {
      folder.endRecovery();
      return Optional.empty();
    }
    var due =
        missing.stream()
            .filter(old -> restored || !isHost(old) || old.getKey().isEmpty())
            .limit(BATCH)
            .toList();
    if (due.isEmpty()) {
      return Optional.of(
          new Problem(
              Impact.OUTAGE,
              "Controller",
              own.getName(),
              "hosts are refused after a recovery; run \"heddlectl restore\""));
    }
    commits.commit(
        new Task(Impact.OUTAGE, "Controller", own.getName(), "restore the former identities"),
        () -> log.store().commit(identities.writing(due)));
    return Optional.empty();
  }

  private static boolean isHost(Identity identity) {
    return identity.getType().equals(Enrolled.Type.HOST.toString());
  }

  private List<Problem> overdue(List<Identity> all) {
    long limit = clock.instant().plus(OVERDUE).getEpochSecond();
    return all.stream()
        .filter(identity -> identity.getValidUntil() != 0 && identity.getValidUntil() < limit)
        .map(
            identity ->
                new Problem(
                    Impact.DEGRADED,
                    "Identity",
                    identity.getName(),
                    "its certificate is not renewed, and may be invalid from %s; run \"heddle-join renew\" in its folder, or revoke it"
                        .formatted(Instant.ofEpochSecond(identity.getValidUntil()))))
        .toList();
  }

  /** Waits for a running check, so that nothing is written to the folder afterwards. */
  @Override
  public synchronized void close() {
    parts.close();
    problems.replace(SOURCE, List.of());
  }
}
