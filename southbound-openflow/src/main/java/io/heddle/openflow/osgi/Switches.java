package io.heddle.openflow.osgi;

import io.heddle.framework.plan.Plans;
import io.heddle.framework.punt.PacketInReceiver;
import io.heddle.model.cluster.Generation;
import io.heddle.model.cluster.Membership;
import io.heddle.model.host.Admission;
import io.heddle.model.store.Store;
import io.heddle.model.wiring.Boards;
import io.heddle.model.wiring.LaterParts.SwitchAnswers;
import io.heddle.openflow.OpenflowParts;
import io.heddle.openflow.OpenflowSessions;
import io.heddle.openflow.OpenflowSettings;
import io.heddle.openflow.wire.ListenException;
import io.heddle.openflow.wire.SwitchSockets;
import io.heddle.runtime.Assembly;
import io.heddle.runtime.Scheduler;
import io.heddle.tls.ListenerTls;
import io.heddle.tls.TlsException;
import io.heddle.v1.Controller;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the OpenFlow side while its services are available. */
@Component(
    service = {},
    immediate = true,
    configurationPid = "io.heddle",
    configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class Switches {
  /** Settings in etc/io.heddle.cfg. */
  @interface Config {
    String openflow_address() default "0.0.0.0";

    int openflow_port() default OpenflowSettings.PORT;

    String openflow_advertised_address() default "";

    int ovsdb_port() default 6640;

    boolean ovsdb_tls() default false;

    String cluster_members() default "";

    boolean openflow_tls() default false;

    String hosts_admitted() default "";
  }

  private static final Logger LOG = LoggerFactory.getLogger(Switches.class);

  private final Assembly running = new Assembly();

  @Activate
  public Switches(
      Config config,
      BundleContext context,
      @Reference Store store,
      @Reference Membership membership,
      @Reference Plans plans,
      @Reference PacketInReceiver packetInReceiver,
      @Reference Boards boards,
      @Reference ListenerTls listenerTls)
      throws ListenException, TlsException {
    var settings =
        OpenflowSettings.defaults()
            .withListen(new InetSocketAddress(config.openflow_address(), config.openflow_port()))
            .withAdmission(Admission.of(config.hosts_admitted()))
            .withTls(listenerTls.door("openflow.tls", config.openflow_tls()));
    running.add(
        Generation.announce(
            store, membership, row(membership.view().self(), config), Scheduler.system()));
    var parts =
        new OpenflowParts(
            boards,
            store,
            membership,
            plans,
            packetInReceiver,
            settings,
            SwitchSockets.tcp(),
            Scheduler.system());
    running.add(parts);
    running.onClose(context.registerService(SwitchAnswers.class, parts, null)::unregister);
    running.onClose(
        context.registerService(OpenflowSessions.class, parts.southbound(), null)::unregister);
  }

  /**
   * Row with the addresses that hosts use for this member: the advertised address, or else the one
   * in the list of cluster members.
   */
  private static Controller row(String self, Config config) {
    var row = Controller.newBuilder().setName(self);
    Optional.of(config.openflow_advertised_address())
        .filter(address -> !address.isBlank())
        .or(() -> listed(self, config.cluster_members()))
        .flatMap(Switches::resolved)
        .ifPresent(
            address ->
                row.setOpenflow(target(config.openflow_tls(), address, config.openflow_port()))
                    .setOvsdb(target(config.ovsdb_tls(), address, config.ovsdb_port())));
    return row.build();
  }

  private static String target(boolean tls, String address, int port) {
    return (tls ? "ssl:" : "tcp:") + address + ":" + port;
  }

  /** Reads this member's host from "NAME=HOST:PORT,...". Commas or spaces separate members. */
  static Optional<String> listed(String self, String members) {
    return Stream.of(members.split("[\\s,]+"))
        .filter(member -> member.startsWith(self + "=") && member.lastIndexOf(':') > self.length())
        .map(member -> member.substring(self.length() + 1, member.lastIndexOf(':')))
        .findFirst();
  }

  /** Hosts get addresses, not names: Open vSwitch resolves names only if it has a resolver. */
  private static Optional<String> resolved(String host) {
    try {
      var address = InetAddress.getByName(host);
      var text = address.getHostAddress();
      return Optional.of(address instanceof Inet6Address ? "[" + text + "]" : text);
    } catch (UnknownHostException unknown) {
      LOG.warn(
          "Hosts cannot connect to this member, because its address is unknown; set openflow.advertised.address",
          unknown);
      return Optional.empty();
    }
  }

  @Deactivate
  void stop() {
    running.close();
  }
}
