package io.heddle.readiness.osgi;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.karaf.features.BootFinished;
import org.osgi.framework.AllServiceListener;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;

/**
 * Checks the container's bundles and Heddle's components. While all work, that is repeated only
 * after an event of a bundle or a service. The components' runtime has one for each change, too.
 */
final class Parts implements AutoCloseable {
  private static final String OURS = "io.heddle.";

  private static final Pattern CAUSE = Pattern.compile("(?<type>[\\w.$]+): (?<message>.+)");

  /** Checks after an event. The first may come before the change is complete. */
  private static final int CHECKS = 3;

  private final AtomicInteger due = new AtomicInteger();
  private final SynchronousBundleListener bundles = event -> due.set(CHECKS);
  private final AllServiceListener services = event -> due.set(CHECKS);
  private Optional<Report> ready = Optional.empty();

  private final BundleContext context;
  private final ServiceComponentRuntime components;

  Parts(BundleContext context, ServiceComponentRuntime components) {
    this.context = context;
    this.components = components;
    context.addBundleListener(bundles);
    context.addServiceListener(services);
  }

  @Override
  public void close() {
    context.removeBundleListener(bundles);
    context.removeServiceListener(services);
  }

  Report report() {
    if (due.getAndUpdate(checks -> Math.max(0, checks - 1)) == 0 && ready.isPresent()) {
      return ready.get();
    }
    // The check may throw.
    ready = Optional.empty();
    var report = check();
    ready = Optional.of(report).filter(Report::ready);
    return report;
  }

  private Report check() {
    List<String> missing = new ArrayList<>();
    List<String> failed = new ArrayList<>();
    if (context.getServiceReference(BootFinished.class) == null) {
      missing.add("the container is still installing");
    }
    int working = 0;
    for (var bundle : context.getBundles()) {
      if (active(bundle)) {
        working++;
      } else {
        missing.add("bundle " + bundle.getSymbolicName() + " is not active");
      }
    }
    for (var component : components.getComponentDescriptionDTOs(heddleComponents())) {
      working += report(component, missing, failed);
    }
    return new Report(working, missing, failed);
  }

  private Bundle[] heddleComponents() {
    return Arrays.stream(context.getBundles())
        .filter(b -> b.getSymbolicName() != null && b.getSymbolicName().startsWith(OURS))
        .toArray(Bundle[]::new);
  }

  private static boolean active(Bundle bundle) {
    return bundle.getState() == Bundle.ACTIVE
        || (bundle.getState() == Bundle.RESOLVED
            && bundle.getHeaders("").get(Constants.FRAGMENT_HOST) != null);
  }

  /** Reports what keeps a component from working; returns how many of it work. */
  private int report(ComponentDescriptionDTO component, List<String> missing, List<String> failed) {
    int working = 0;
    var configurations = components.getComponentConfigurationDTOs(component);
    if (configurations.isEmpty()) {
      missing.add("component " + component.name + " waits for its configuration");
    }
    for (var configuration : configurations) {
      switch (configuration.state) {
        case ComponentConfigurationDTO.ACTIVE -> working++;
        case ComponentConfigurationDTO.SATISFIED -> {
          // Components that are not immediate stay in this state until their service is used.
          if (component.immediate) {
            missing.add("component " + component.name + " is starting");
          }
        }
        case ComponentConfigurationDTO.FAILED_ACTIVATION ->
            failed.add(cause(component.name, configuration.failure));
        default ->
            missing.add(
                "component %s waits for %s"
                    .formatted(
                        component.name,
                        String.join(
                            ", ",
                            Arrays.stream(configuration.unsatisfiedReferences)
                                .map(r -> r.name)
                                .toList())));
      }
    }
    return working;
  }

  /**
   * The readable cause in a stack trace: the message of the outermost exception of Heddle, or of
   * the innermost exception if there is none.
   */
  static String cause(String component, String trace) {
    var causes =
        Optional.ofNullable(trace)
            .orElse("")
            .lines()
            .filter(l -> !l.matches("\\s+(at |\\.\\.\\.).*"))
            .map(l -> l.replaceFirst("^Caused by: ", ""))
            .map(CAUSE::matcher)
            .filter(Matcher::matches)
            .toList();
    return causes.stream()
        .filter(c -> c.group("type").startsWith(OURS))
        .findFirst()
        .or(() -> causes.stream().reduce((a, b) -> b))
        .map(c -> c.group("message"))
        .orElse("component " + component + " failed");
  }
}
