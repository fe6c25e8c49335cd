package io.heddle.metrics.osgi;

import io.heddle.metrics.MemberReport;
import io.heddle.metrics.Metrics;
import io.heddle.metrics.MetricsServer;
import io.heddle.metrics.Sources;
import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.activity.OwnActivity;
import io.heddle.model.bgp.BgpState;
import io.heddle.model.cluster.Cluster;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.store.Store;
import io.heddle.model.wiring.Boards;
import io.heddle.northbound.access.AccessControl;
import io.heddle.northbound.access.Endpoint;
import io.heddle.openflow.OpenflowSessions;
import io.heddle.ovsdb.OvsdbHosts;
import io.heddle.runtime.Scheduler;
import io.heddle.tls.ListenerTls;
import io.heddle.tls.Tls;
import io.heddle.tls.TlsException;
import io.heddle.v1.MemberActivity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the metrics while their sources are available. Networks work without metrics, so a port
 * that is in use is a problem and does not keep Heddle from starting.
 */
@Component(
    service = OwnActivity.class,
    immediate = true,
    configurationPid = "io.heddle",
    configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class MetricsEndpoint implements OwnActivity {
  /** Settings in etc/io.heddle.cfg. */
  @interface Config {
    String metrics_address() default "127.0.0.1";

    int metrics_port() default MetricsServer.DEFAULT_PORT;

    boolean metrics_tls() default false;

    String web_names() default "";
  }

  private static final Logger LOG = LoggerFactory.getLogger(MetricsEndpoint.class);
  private static final String SOURCE = "metrics";

  private final Problems problems;
  private final MemberReport report;
  private final Metrics metrics;
  private final Optional<MetricsServer> server;

  @Activate
  public MetricsEndpoint(
      Config config,
      @Reference Store store,
      @Reference Progress progress,
      @Reference Problems problems,
      @Reference Cluster cluster,
      @Reference OpenflowSessions switches,
      @Reference OvsdbHosts hosts,
      @Reference LossyTunnels tunnels,
      @Reference Boards boards,
      @Reference BgpState bgp,
      @Reference AccessControl access,
      @Reference ListenerTls listenerTls)
      throws TlsException {
    this.problems = problems;
    var tls = listenerTls.door("metrics.tls", config.metrics_tls());
    var sources =
        new Sources(
            store,
            progress,
            problems,
            cluster,
            switches,
            hosts,
            tunnels,
            boards.counters(),
            boards.traffic(),
            bgp);
    this.metrics = new Metrics(sources, Scheduler.system());
    this.report = new MemberReport(sources);
    var listen = new InetSocketAddress(config.metrics_address(), config.metrics_port());
    var endpoint = new Endpoint("metrics", cluster.self(), access);
    this.server =
        listen.getPort() == 0 ? Optional.empty() : serve(listen, config.web_names(), endpoint, tls);
  }

  @Override
  public MemberActivity read() {
    return report.get();
  }

  private Optional<MetricsServer> serve(
      InetSocketAddress listen, String names, Endpoint endpoint, Optional<Tls> tls) {
    try {
      return Optional.of(new MetricsServer(listen, names, metrics::text, endpoint, tls));
    } catch (IOException e) {
      var why =
          "no metrics: cannot listen on %s port %d (metrics.port, HEDDLE_METRICS_PORT): %s; choose a free port"
              .formatted(listen.getHostString(), listen.getPort(), e.getMessage());
      LOG.warn(why);
      problems.replace(SOURCE, List.of(new Problem("Metrics", "port", why)));
      return Optional.empty();
    }
  }

  @Deactivate
  void stop() {
    server.ifPresent(MetricsServer::close);
    metrics.close();
    problems.replace(SOURCE, List.of());
  }
}
