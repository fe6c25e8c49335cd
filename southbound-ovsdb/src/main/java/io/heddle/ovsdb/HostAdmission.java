package io.heddle.ovsdb;

import io.heddle.model.host.RemoteChassis;
import io.heddle.model.migration.Migrations;
import io.heddle.model.problem.Problem;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostRows.OpenVSwitch;
import io.heddle.ovsdb.host.HostText;
import io.heddle.ovsdb.host.Observation;
import io.heddle.ovsdb.wire.ConnectionEnd;
import io.heddle.ovsdb.wire.OvsdbConnection;
import io.heddle.v1.Chassis;
import java.util.Optional;
import java.util.UUID;

/**
 * Decides whether a connection may configure the chassis that its host names. The certificate has
 * to match the name, the host must be admitted ({@link HostTrust}), and of several connections with
 * the same name only the first may. None may while the chassis is remote, unless it takes part in a
 * migration ({@link Handover}).
 */
final class HostAdmission {
  /**
   * The reason why a connection may not configure its host.
   *
   * @param why description for operators; empty if the host's other problems explain it already
   * @param waiting the problem of a host that is not admitted, which replaces all others
   */
  record Objection(OvsdbHost.State state, Optional<String> why, Optional<Problem> waiting) {
    Objection(OvsdbHost.State state, Optional<String> why) {
      this(state, why, Optional.empty());
    }
  }

  private static final Objection EXPLAINED =
      new Objection(OvsdbHost.State.JOINING, Optional.empty());

  private final SessionContext context;
  private final HostSession session;
  private final OvsdbConnection connection;
  private final Optional<UUID> dialled;
  private final HostTrust trust;
  private Optional<HostSession> probedHolder = Optional.empty();

  /**
   * @param dialled chassis that Heddle connected to; empty for a host that connected to Heddle
   */
  HostAdmission(
      SessionContext context,
      HostSession session,
      OvsdbConnection connection,
      Optional<UUID> dialled,
      HostTrust trust) {
    this.context = context;
    this.session = session;
    this.connection = connection;
    this.dialled = dialled;
    this.trust = trust;
  }

  /**
   * Returns why the connection may not configure its host, and closes it if that cannot change.
   *
   * @param claimed name of the chassis that the host claims to be; empty if it has no valid one
   */
  Optional<Objection> objection(Optional<String> claimed, OpenVSwitch root, Snapshot snapshot) {
    if (claimed.isEmpty()) {
      return Optional.of(EXPLAINED);
    }
    var name = claimed.get();
    var expected =
        dialled.map(c -> snapshot.get(Chassis.class, c).map(Chassis::getName).orElse(""));
    if (expected.isPresent() && !expected.equals(claimed)) {
      return Optional.of(
          new Objection(
              OvsdbHost.State.JOINING,
              Optional.of(
                  "this host was connected to as chassis "
                      + HostText.quote(expected.get())
                      + " but its external_ids:system-id is "
                      + HostText.quote(name)
                      + "; correct the chassis' target or the system-id")));
    }
    var peer = connection.authenticated();
    if (peer.isPresent() && !peer.get().is(name)) {
      return close(
          "its certificate is that of "
              + HostText.quote(peer.get().toString())
              + " but its external_ids:system-id is "
              + HostText.quote(name)
              + "; correct one of them");
    }
    if (Observation.chassis(snapshot, name).filter(RemoteChassis::is).isPresent()
        && Migrations.controller(snapshot, name).isEmpty()) {
      return Optional.of(EXPLAINED);
    }
    var waiting = trust.refusal(name, root, snapshot);
    if (waiting.isPresent()) {
      context.assignment().release(name, session);
      return Optional.of(new Objection(OvsdbHost.State.WAITING, Optional.empty(), waiting));
    }
    var holder = context.assignment().claim(name, session);
    if (holder.isEmpty()) {
      return close(
          "too many connections claim to be this chassis; give each host its own system-id");
    }
    return holder.get() == session ? Optional.empty() : Optional.of(refused(holder.get()));
  }

  private Optional<Objection> close(String why) {
    connection.close(ConnectionEnd.fault(why));
    return Optional.of(EXPLAINED);
  }

  private Objection refused(HostSession holder) {
    if (!probedHolder.equals(Optional.of(holder))) {
      probedHolder = Optional.of(holder);
      holder.probe();
    }
    return new Objection(
        OvsdbHost.State.REFUSED,
        Optional.of(
            "two connections claim to be this chassis: "
                + holder.shown().peer()
                + ", which came first, and "
                + connection
                + ", which is refused until the first is gone; give each host its own system-id"));
  }
}
