package io.heddle.model.osgi;

import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.activity.Readiness;
import io.heddle.model.analysis.AccessAnalysis;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.observation.Observations;
import io.heddle.model.problem.MatchCheck;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.wiring.Boards;
import io.heddle.runtime.Scheduler;
import io.heddle.tls.ListenerTls;
import io.heddle.tls.Tls;
import io.heddle.tls.TlsException;
import io.heddle.tls.TlsFiles;
import java.nio.file.Path;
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
  private final RegisteredParts later;

  @Activate
  public SharedBoards(Config config, BundleContext context) {
    var scheduler = Scheduler.system();
    this.later = new RegisteredParts(context);
    var boards = Boards.empty(later, scheduler);
    this.listenerTls = listenerTls(config);
    listenerTls.tls().ifPresent(tls -> boards.watch(tls, scheduler.clock()));
    context.registerService(Boards.class, boards, null);
    context.registerService(Problems.class, boards.problems(), null);
    context.registerService(Progress.class, boards.progress(), null);
    context.registerService(Readiness.class, boards.readiness(), null);
    context.registerService(MatchCheck.class, boards.language(), null);
    context.registerService(Observations.class, boards.observations(), null);
    context.registerService(LossyTunnels.class, boards.tunnels(), null);
    context.registerService(Reachability.class, boards.reachability(), null);
    context.registerService(AccessAnalysis.class, boards.analysis(), null);
    context.registerService(Announcements.class, boards.announcements(), null);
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

  @Deactivate
  void stop() {
    later.close();
    listenerTls.tls().ifPresent(Tls::close);
  }
}
