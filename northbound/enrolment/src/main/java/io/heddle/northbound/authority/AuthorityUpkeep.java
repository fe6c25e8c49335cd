package io.heddle.northbound.authority;

import com.google.common.net.HostAndPort;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.model.wiring.Replication;
import io.heddle.northbound.authority.DueCommits.Task;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.tls.Tls;
import io.heddle.tls.TlsException;
import io.heddle.v1.AuthorityChange;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;

/** Does a member's part of an {@link AuthorityReplacement}. The leader also begins the steps. */
public final class AuthorityUpkeep implements AutoCloseable {
  private static final String SOURCE = "authority";

  private final Enrolment enrolment;
  private final ClusterFolder folder;
  private final Replication log;
  private final Tls tls;
  private final Problems problems;
  private final Loop loop;
  private final DueCommits commits;
  private final Alarm alarm;
  private final Store.Subscription subscription;

  public AuthorityUpkeep(
      Enrolment enrolment, Replication log, Tls tls, Problems problems, Scheduler scheduler) {
    this.enrolment = enrolment;
    this.folder = enrolment.folder();
    this.log = log;
    this.tls = tls;
    this.problems = problems;
    this.commits = new DueCommits(scheduler::nanos);
    // It may wait for other members, which must not delay the revocations of EnrolmentUpkeep.
    this.loop = scheduler.loop("heddle-authority");
    this.alarm = new Alarm(loop, scheduler::nanos, Tls.WATCH, this::check);
    this.subscription = log.store().listen((after, changes) -> checkDuringChange(after));
    alarm.soon();
  }

  private void checkDuringChange(Snapshot rows) {
    if (AuthorityReplacement.current(rows).isPresent()) {
      alarm.soon();
    }
  }

  private void check() {
    commits.beginCheck();
    var rows = log.store().snapshot();
    checkDuringChange(rows);
    var change = AuthorityReplacement.current(rows);
    var self = log.membership().view().self();
    try {
      if (change.isPresent() && log.membership().isCurrent()) {
        follow(change.get(), rows, self);
      }
      problems.replace(SOURCE, commits.endCheck());
      if (!commits.isEmpty()) {
        alarm.soon();
      }
    } catch (IOException | GeneralSecurityException | TlsException | IllegalArgumentException e) {
      problems.replace(
          SOURCE,
          List.of(
              new Problem(
                  Impact.DEGRADED,
                  "Controller",
                  self,
                  "cannot replace the authority: " + e.getMessage())));
    }
  }

  private void follow(AuthorityChange change, Snapshot rows, String self)
      throws IOException, GeneralSecurityException, TlsException {
    var missing = AuthorityReplacement.missing(change, rows);
    if (missing.contains(self)) {
      var replacement = enrolment.replacement();
      if (replacement.key(change.getNewCertificate()).isEmpty()) {
        replacement.addKey(fetchKey(change));
      }
      replacement.apply(change);
      if (folder.isCertifiedByAuthority() && tls.hasLoaded(folder.tls())) {
        commits.commit(
            new Task(Impact.DEGRADED, "Controller", self, "confirm the new authority"),
            () -> enrolment.report(tls.own(), TrustedAuthorities.during(change).stamp()));
      }
    } else if (missing.isEmpty()
        && log.membership().view().leads()
        && new Identities(rows).named(self).isPresent()) {
      commits.commit(
          new Task(Impact.DEGRADED, "Controller", self, "continue to replace the authority"),
          () -> log.store().commit(AuthorityReplacement.nextStep(change, rows)));
    }
  }

  private String fetchKey(AuthorityChange change) throws IOException, GeneralSecurityException {
    var why = "none has it";
    for (var member : folder.members().values()) {
      var server =
          HostAndPort.fromParts(HostAndPort.fromString(member).getHost(), enrolment.ports().http());
      try {
        var key =
            CertificateAuthority.keyOf(
                TrustedAuthorities.decode(change.getNewCertificate()),
                MemberJoin.keys(server.toString(), tls.context()));
        if (key.isPresent()) {
          return key.get();
        }
      } catch (IOException | IllegalArgumentException e) {
        why = server + ": " + e.getMessage();
      }
    }
    throw new IOException(
        "no member sends the new key ("
            + why
            + "); if it is lost, run \"heddlectl authority --replace\" again");
  }

  @Override
  public void close() {
    subscription.close();
    loop.close();
    problems.replace(SOURCE, List.of());
  }
}
