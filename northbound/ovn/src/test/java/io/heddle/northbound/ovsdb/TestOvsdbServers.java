package io.heddle.northbound.ovsdb;

import io.heddle.model.Eventually;
import io.heddle.model.SettableMembership;
import io.heddle.model.cluster.Membership.View;
import io.heddle.model.ovn.northbound.OvnSchema;
import io.heddle.northbound.access.CannotListenException;
import io.heddle.northbound.ovsdb.database.Database;
import io.heddle.northbound.ovsdb.database.MemoryDatabase;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import io.heddle.northbound.ovsdb.settings.OvsdbServerSettings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/** Starts OVSDB servers with OVN's northbound schema and rows in memory. */
final class TestOvsdbServers {
  /** The default limits without probes, which a {@link JsonClient} does not answer. */
  static final OvsdbLimits LIMITS = OvsdbLimits.DEFAULT.withProbe(Eventually.NEVER);

  private TestOvsdbServers() {}

  static OvsdbServer open(int port, OvsdbLimits limits) throws CannotListenException {
    return open(port, limits, new MemoryDatabase(OvnSchema.database(), limits.commits()));
  }

  static OvsdbServer open(int port, OvsdbLimits limits, Database database)
      throws CannotListenException {
    return new OvsdbServer(
        List.of(database),
        new SettableMembership(View.alone("heddle", 1)),
        new OvsdbServerSettings(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port), limits));
  }

  /** Runs a server for manual tests; the argument is the port. */
  public static void main(String[] args) throws Exception {
    open(Integer.parseInt(args[0]), OvsdbLimits.DEFAULT);
    System.out.println("ready");
    Thread.currentThread().join();
  }
}
