package io.heddle.kubernetes.osgi;

import io.heddle.kubernetes.Watcher;
import io.heddle.kubernetes.WatcherSettings;
import io.heddle.model.cluster.Membership;
import io.heddle.model.problem.Problems;
import io.heddle.model.store.Store;
import io.heddle.runtime.Scheduler;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/** Starts the watcher. The launcher installs this bundle only with {@code kubernetes.enabled}. */
@Component(
    service = {},
    immediate = true,
    configurationPid = "io.heddle",
    configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class Kubernetes {
  /** The settings in etc/io.heddle.cfg. */
  @interface Config {
    String kubernetes_config() default "";

    String kubernetes_server() default "";

    String kubernetes_service_networks() default "";

    String kubernetes_pod_networks() default "";

    String kubernetes_dns_servers() default "";

    String kubernetes_tenant_links() default "";

    String kubernetes_secondary() default "";

    String kubernetes_dns_domain() default "";

    String openflow_port();

    String ovsdb_port();

    String cluster_port() default "";

    String cluster_members() default "";
  }

  private final Watcher watcher;

  @Activate
  public Kubernetes(
      Config config,
      @Reference Store store,
      @Reference Membership membership,
      @Reference Problems problems) {
    this.watcher =
        new Watcher(
            store,
            membership,
            problems,
            WatcherSettings.location(config.kubernetes_config(), config.kubernetes_server()),
            WatcherSettings.translation(
                Map.of(
                    "service.networks",
                    config.kubernetes_service_networks(),
                    "pod.networks",
                    config.kubernetes_pod_networks(),
                    "dns.servers",
                    config.kubernetes_dns_servers(),
                    "tenant.links",
                    config.kubernetes_tenant_links(),
                    "secondary",
                    config.kubernetes_secondary(),
                    "dns.domain",
                    config.kubernetes_dns_domain()),
                config.openflow_port(),
                config.ovsdb_port(),
                config.cluster_port(),
                config.cluster_members()),
            Scheduler.system());
  }

  @Deactivate
  void stop() {
    watcher.close();
  }
}
