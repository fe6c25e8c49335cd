package io.heddle.readiness.osgi;

import io.heddle.model.activity.Readiness;
import io.heddle.model.cluster.Membership;
import io.heddle.model.store.Store;
import io.heddle.northbound.ovsdb.settings.OvsdbServerSettings;
import io.heddle.readiness.OpenPorts;
import io.heddle.readiness.StartDeadline;
import io.heddle.readiness.StoreCheck;
import io.heddle.readiness.SystemdNotifier;
import io.heddle.runtime.BackgroundTasks;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks all bundles, components, ports and the store as long as Heddle runs, and reports the
 * result to {@link Readiness}.
 *
 * <p>During the start it prints a message when everything works. If a component fails or the start
 * stands still, it prints the reason and ends the process, because a partly working controller is
 * worse than none. After the start the process continues, because failed parts may recover and
 * switches keep forwarding in the meantime. A member that lacks only a majority continues too,
 * because it answers VMs and stale reads.
 */
@Component(
    service = {},
    immediate = true,
    configurationPid = "io.heddle",
    configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class ReadinessWatch {
  private static final Logger log = LoggerFactory.getLogger(ReadinessWatch.class);
  private static final Duration LOOK_AT_START = Duration.ofMillis(100);
  private static final Duration LOOK_LATER = Duration.ofSeconds(1);

  /** Time for a running check to finish when this component is stopped. */
  private static final Duration LAST_LOOK = Duration.ofSeconds(1);

  /** The exit status if the start fails. */
  private static final int FAILED = 1;

  /** Members that start together find each other within this time. */
  private static final Duration MAJORITY_WAIT = Duration.ofSeconds(10);

  /** The settings that the start message contains. */
  @interface Config {
    String data();

    int start_timeout() default 120;

    String openflow_address();

    int openflow_port();

    String ovsdb_address();

    int ovsdb_port();

    String grpc_address();

    int grpc_port();

    String northbound_address();

    int northbound_port();

    String southbound_address() default OvsdbServerSettings.DEFAULT_ADDRESS;

    int southbound_port() default OvsdbServerSettings.SOUTHBOUND_PORT;

    String ssh_address();

    int ssh_port();
  }

  private final BundleContext context;
  private final Parts parts;
  private final OpenPorts ports;
  private final StoreCheck storeCheck = new StoreCheck(StoreCheck.EVERY, StoreCheck.PATIENCE);
  private final SystemdNotifier systemd = new SystemdNotifier(System.getenv());
  private final Config config;
  private final Readiness readiness;
  private final StartDeadline deadline;
  private final ScheduledExecutorService clock;
  private boolean started;
  private boolean announced;

  /** When the start last lacked more than a majority, as {@link System#nanoTime}. */
  private long incompleteAt = System.nanoTime();

  private boolean reportedNotReady;

  @Activate
  public ReadinessWatch(
      Config config,
      BundleContext context,
      @Reference ServiceComponentRuntime components,
      @Reference Readiness readiness) {
    this.context = context;
    this.readiness = readiness;
    this.ports =
        new OpenPorts(
            Map.of(
                "OpenFlow",
                config.openflow_port(),
                "OVSDB",
                config.ovsdb_port(),
                "gRPC",
                config.grpc_port(),
                "OVN's northbound database",
                config.northbound_port(),
                "OVN's southbound database",
                config.southbound_port(),
                "the console (ssh)",
                config.ssh_port()));
    this.parts = new Parts(context, components);
    this.config = config;
    // This component starts late on a busy machine, so the timeout counts from the start of the
    // process.
    long running = ManagementFactory.getRuntimeMXBean().getUptime();
    this.deadline =
        StartDeadline.ofProcess(
            Duration.ofSeconds(config.start_timeout()),
            System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(running));
    System.setProperty(StartDeadline.CHECKED, "true");
    this.clock = BackgroundTasks.thread("heddle-readiness");
    clock.execute(this::check);
  }

  @Deactivate
  void stop() throws InterruptedException {
    clock.shutdownNow();
    clock.awaitTermination(LAST_LOOK.toMillis(), TimeUnit.MILLISECONDS);
    if (isStopping()) {
      systemd.stopping();
    }
    readiness.replace(List.of("the readiness check is not running"));
    parts.close();
  }

  private void check() {
    try {
      judge(report());
    } finally {
      var pause = started ? LOOK_LATER : LOOK_AT_START;
      if (!clock.isShutdown()) {
        BackgroundTasks.schedule(clock, this::check, pause.toMillis(), TimeUnit.MILLISECONDS);
      }
    }
  }

  private Report report() {
    Report report;
    try {
      report = parts.report();
    } catch (RuntimeException e) {
      // Bundles and components may change while they are listed. The next check repeats this.
      log.debug("cannot check all components", e);
      report = new Report(0, List.of("components are starting or stopping"), List.of());
    }
    // Components open the ports, and each search for a missing one reads the kernel's tables.
    return started || report.ready() ? report.and(ports.check()) : report;
  }

  private <T> Optional<T> service(Class<T> type) {
    return Optional.ofNullable(context.getServiceReference(type)).map(context::getService);
  }

  private void judge(Report withoutStore) {
    var report = withoutStore.and(storeCheck.check(service(Store.class)));
    boolean waits =
        !started
            && withoutStore.ready()
            && service(Membership.class).filter(members -> !members.isCurrent()).isPresent();
    if (!waits) {
      incompleteAt = System.nanoTime();
    }
    readiness.replace(report.lacking());
    if (started && isStopping()) {
      return;
    }
    if (report.ready() && !announced) {
      started = true;
      announced = true;
      reportedNotReady = false;
      writeConsoleAddress();
      announce();
    } else if (started) {
      logChange(report);
    } else if (waits) {
      if (System.nanoTime() - incompleteAt > MAJORITY_WAIT.toNanos()) {
        startWithoutMajority(report);
      }
    } else if (!report.failed().isEmpty()) {
      exit(report.failed());
    } else if (deadline.passed(report.working(), System.nanoTime())) {
      exit(
          List.of(
              "no progress for %d s (start.timeout): %s"
                  .formatted(config.start_timeout(), String.join("; ", report.missing()))));
    }
  }

  /** The service counts as started, because "systemctl start" would otherwise never return. */
  private void startWithoutMajority(Report report) {
    started = true;
    reportedNotReady = true;
    writeConsoleAddress();
    var status = "Heddle answers only VMs and stale reads: " + String.join("; ", report.lacking());
    log.warn("{}", status);
    systemd.ready(status);
  }

  /** Whether the container is shutting down. Missing parts are normal then. */
  private boolean isStopping() {
    try {
      return context.getBundle(Constants.SYSTEM_BUNDLE_ID).getState() != Bundle.ACTIVE;
    } catch (IllegalStateException e) {
      // This bundle has been stopped in the meantime.
      return true;
    }
  }

  /** Logs each change between working and not working once. */
  private void logChange(Report report) {
    if (!report.ready() && !reportedNotReady) {
      var reasons = String.join("; ", report.lacking());
      log.warn("Heddle does not work: {}", reasons);
      systemd.status("Heddle does not work: " + reasons);
    } else if (report.ready() && reportedNotReady) {
      log.info("Heddle works again");
      systemd.status(endpoints());
    }
    reportedNotReady = !report.ready();
  }

  /** Writes the console's address for {@code bin/heddle-console} and the launcher. */
  private void writeConsoleAddress() {
    var file = Path.of(config.data(), "run", "console");
    try {
      Files.writeString(file, config.ssh_address() + " " + config.ssh_port() + "\n");
    } catch (IOException e) {
      exit(List.of(file + " cannot be written: " + e));
    }
  }

  private void announce() {
    System.out.println(endpoints());
    System.out.flush();
    systemd.ready(endpoints());
  }

  private String endpoints() {
    return "Heddle is ready: OpenFlow on %s, OVSDB on %s, gRPC on %s, northbound on %s, southbound on %s, console on %s"
        .formatted(
            at(config.openflow_address(), config.openflow_port()),
            at(config.ovsdb_address(), config.ovsdb_port()),
            at(config.grpc_address(), config.grpc_port()),
            at(config.northbound_address(), config.northbound_port()),
            at(config.southbound_address(), config.southbound_port()),
            at(config.ssh_address(), config.ssh_port()));
  }

  private static String at(String address, int port) {
    return (address.indexOf(':') < 0 ? address : "[" + address + "]") + ":" + port;
  }

  /**
   * Ends the process without an orderly shutdown. All parts tolerate being killed, and a part that
   * hangs could block the shutdown.
   */
  private static void exit(List<String> reasons) {
    var message = "Heddle does not start: " + String.join("; ", reasons);
    log.info(message);
    System.err.println(message);
    System.err.flush();
    Runtime.getRuntime().halt(FAILED);
  }
}
