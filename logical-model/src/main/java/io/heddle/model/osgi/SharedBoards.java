package io.heddle.model.osgi;

import io.heddle.model.AccessAnalysis;
import io.heddle.model.LogLevels;
import io.heddle.model.Progress;
import io.heddle.model.Reachability;
import io.heddle.model.Readiness;
import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.activity.OwnActivity;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.counter.SwitchCounters;
import io.heddle.model.observation.Observations;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.MatchCheck;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.tls.ListenerTls;
import io.heddle.tls.Tls;
import io.heddle.tls.TlsException;
import io.heddle.tls.TlsFiles;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the OSGi services that all parts share: status boards and the TLS files. The framework
 * unregisters them when the bundle stops.
 */
@Component(
    service = {},
    immediate = true,
    configurationPid = "io.heddle",
    // If it were optional, the component would be created a second time when the configuration
    // appears.
    configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class SharedBoards {
  /** Settings in etc/io.heddle.cfg. */
  @interface Config {
    String tls_certificate() default "";

    String tls_key() default "";

    String tls_authorities() default "";
  }

  private static final Logger LOG = LoggerFactory.getLogger(SharedBoards.class);

  private final ListenerTls listenerTls;

  @Activate
  public SharedBoards(Config config, BundleContext context) {
    var problems = new Problems();
    this.listenerTls = listenerTls(config);
    listenerTls.tls().ifPresent(tls -> watch(tls, problems));
    context.registerService(Problems.class, problems, null);
    context.registerService(Progress.class, new Progress(), null);
    context.registerService(Readiness.class, new Readiness(), null);
    context.registerService(MatchCheck.class, new MatchCheck(), null);
    context.registerService(OwnActivity.class, new OwnActivity(), null);
    context.registerService(Observations.class, new Observations(), null);
    context.registerService(LossyTunnels.class, new LossyTunnels(), null);
    context.registerService(SwitchCounters.class, new SwitchCounters(), null);
    context.registerService(Reachability.class, new Reachability(), null);
    context.registerService(AccessAnalysis.class, new AccessAnalysis(), null);
    context.registerService(Announcements.class, new Announcements(), null);
    context.registerService(LogLevels.class, new LogLevels(), null);
    context.registerService(ListenerTls.class, listenerTls, null);
  }

  /**
   * Does not fail without TLS: the listeners that need it fail, and the other services are needed
   * to report that.
   */
  private static ListenerTls listenerTls(Config config) {
    var files = List.of(config.tls_certificate(), config.tls_key(), config.tls_authorities());
    if (files.stream().anyMatch(String::isBlank)) {
      return new ListenerTls(
          Optional.empty(), "tls.certificate, tls.key and tls.authorities are not all set");
    }
    try {
      return new ListenerTls(Optional.of(new Tls(files(config))), "");
    } catch (TlsException e) {
      LOG.warn(e.getMessage());
      return new ListenerTls(Optional.empty(), e.getMessage());
    }
  }

  private static TlsFiles files(Config config) {
    return TlsFiles.of(
        Path.of(config.tls_certificate().strip()),
        Path.of(config.tls_key().strip()),
        Path.of(config.tls_authorities().strip()));
  }

  private static void watch(Tls tls, Problems problems) {
    tls.watch(
        Tls.WATCH,
        renewed -> LOG.info("TLS uses new files: {}", renewed),
        fault -> {
          fault.ifPresent(LOG::warn);
          problems.replace(
              "tls",
              fault.stream().map(f -> problem(f, tls.usableUntil(), Instant.now())).toList());
        });
  }

  /** With an expired certificate, no host or client can connect. */
  static Problem problem(String fault, Instant expires, Instant now) {
    var impact = now.isAfter(expires) ? Impact.OUTAGE : Impact.DEGRADED;
    return new Problem(impact, "TLS", "files", fault + "; replace the files");
  }

  @Deactivate
  void stop() {
    listenerTls.tls().ifPresent(Tls::close);
  }
}
