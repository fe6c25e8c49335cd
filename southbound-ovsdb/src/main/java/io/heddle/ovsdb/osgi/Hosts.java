package io.heddle.ovsdb.osgi;

import io.heddle.model.cluster.Membership;
import io.heddle.model.host.Admission;
import io.heddle.model.store.Store;
import io.heddle.model.wiring.Boards;
import io.heddle.ovsdb.OvsdbHosts;
import io.heddle.ovsdb.OvsdbSettings;
import io.heddle.ovsdb.OvsdbSouthbound;
import io.heddle.ovsdb.wire.HostSockets;
import io.heddle.runtime.Scheduler;
import io.heddle.tls.ListenerTls;
import io.heddle.tls.TlsException;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/** Runs the OVSDB side while its services are available. */
@Component(
    service = {},
    immediate = true,
    configurationPid = "io.heddle",
    configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class Hosts {
  /** Settings in etc/io.heddle.cfg. */
  @interface Config {
    String ovsdb_address() default "0.0.0.0";

    int ovsdb_port() default OvsdbSettings.OVSDB_PORT;

    boolean ovsdb_tls() default false;

    int ipfix_port() default OvsdbSettings.IPFIX_PORT;

    String openflow_advertised_address() default "";

    int openflow_port() default OvsdbSettings.OPENFLOW_PORT;

    boolean openflow_tls() default false;

    String hosts_admitted() default "";
  }

  private final OvsdbSouthbound southbound;
  private final ServiceRegistration<OvsdbHosts> offered;

  @Activate
  public Hosts(
      Config config,
      BundleContext context,
      @Reference Store store,
      @Reference Membership membership,
      @Reference Boards boards,
      @Reference ListenerTls listenerTls)
      throws TlsException {
    var advertised =
        Optional.of(config.openflow_advertised_address()).filter(address -> !address.isBlank());
    var settings =
        OvsdbSettings.defaults()
            .withListen(new InetSocketAddress(config.ovsdb_address(), config.ovsdb_port()))
            .withOpenFlowAddress(advertised)
            .withOpenFlowPort(config.openflow_port())
            .withIpfixPort(config.ipfix_port())
            .withOpenFlowTls(config.openflow_tls())
            .withAdmission(Admission.of(config.hosts_admitted()))
            .withTls(listenerTls.door("ovsdb.tls", config.ovsdb_tls()));
    this.southbound =
        new OvsdbSouthbound(
            boards, store, membership, settings, HostSockets.tcp(), Scheduler.system());
    this.offered = context.registerService(OvsdbHosts.class, southbound, null);
  }

  @Deactivate
  void stop() {
    offered.unregister();
    southbound.close();
  }
}
