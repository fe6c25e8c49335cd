package io.heddle.web.osgi;

import io.heddle.model.activity.ActivityReader;
import io.heddle.model.activity.Readiness;
import io.heddle.model.analysis.AccessAnalysis;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.cluster.Cluster;
import io.heddle.model.counter.CounterReader;
import io.heddle.model.observation.ConnectionReader;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.store.Store;
import io.heddle.northbound.access.AccessControl;
import io.heddle.northbound.access.Endpoint;
import io.heddle.tls.ListenerTls;
import io.heddle.tls.Tls;
import io.heddle.tls.TlsException;
import io.heddle.web.WebServer;
import io.heddle.web.WebSources;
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
 * Serves the web page while its sources are available. Networks work without it, so a port that is
 * in use is a problem and does not keep Heddle from starting.
 */
@Component(
    service = {},
    immediate = true,
    configurationPid = "io.heddle",
    configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class WebEndpoint {
  /** Settings in etc/io.heddle.cfg. */
  @interface Config {
    String web_address() default "127.0.0.1";

    int web_port() default WebServer.DEFAULT_PORT;

    boolean web_tls() default false;

    String web_names() default "";
  }

  private static final Logger LOG = LoggerFactory.getLogger(WebEndpoint.class);
  private static final String SOURCE = "web";

  private final Problems problems;
  private final Optional<WebServer> server;

  @Activate
  public WebEndpoint(
      Config config,
      @Reference Store store,
      @Reference Progress progress,
      @Reference Problems problems,
      @Reference Cluster cluster,
      @Reference Readiness readiness,
      @Reference Reachability reachability,
      @Reference AccessAnalysis analysis,
      @Reference CounterReader counters,
      @Reference ActivityReader activity,
      @Reference ConnectionReader connections,
      @Reference AccessControl access,
      @Reference ListenerTls listenerTls)
      throws TlsException {
    this.problems = problems;
    var tls = listenerTls.door("web.tls", config.web_tls());
    var sources =
        new WebSources(
            store,
            progress,
            problems,
            cluster,
            readiness,
            reachability,
            analysis,
            counters,
            activity,
            connections);
    var endpoint = new Endpoint("web", cluster.self(), access);
    this.server = config.web_port() == 0 ? Optional.empty() : serve(config, sources, endpoint, tls);
  }

  private Optional<WebServer> serve(
      Config config, WebSources sources, Endpoint endpoint, Optional<Tls> tls) {
    var listen = new InetSocketAddress(config.web_address(), config.web_port());
    try {
      return Optional.of(new WebServer(listen, config.web_names(), sources, endpoint, tls));
    } catch (IOException e) {
      var why =
          "no web page: cannot listen on %s port %d (web.port, HEDDLE_WEB_PORT): %s; choose a free port"
              .formatted(listen.getHostString(), listen.getPort(), e.getMessage());
      LOG.warn(why);
      problems.replace(SOURCE, List.of(new Problem(Impact.NOTICE, "Web", "port", why)));
      return Optional.empty();
    }
  }

  @Deactivate
  void stop() {
    server.ifPresent(WebServer::close);
    problems.replace(SOURCE, List.of());
  }
}
