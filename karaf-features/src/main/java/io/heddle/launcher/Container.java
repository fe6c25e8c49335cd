package io.heddle.launcher;

import java.util.Arrays;
import java.util.List;
import org.apache.karaf.main.Main;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;

/** Runs the Karaf container until it is stopped, and reports which bundles have not started yet. */
final class Container {
  /** Maximum number of bundles that {@link #missing} lists. */
  private static final int NAMED = 8;

  /** The exit status if the container fails to start or to stop. */
  private static final int FAILED = 1;

  private volatile Main running;

  /**
   * Runs the container and returns the exit status. After the shell's restart command the container
   * starts again in the same process.
   */
  int run(String[] arguments) throws Exception {
    do {
      System.setProperty("karaf.restart", "false");
      System.setProperty("karaf.restart.jvm", "false");
      var main = new Main(arguments);
      running = main;
      try {
        main.launch();
      } catch (Exception e) {
        System.err.println("Heddle does not start: " + e.getMessage());
        main.destroy();
        return FAILED;
      }
      main.awaitShutdown();
      if (!main.destroy()) {
        System.err.println("Heddle did not stop cleanly: the container took too long");
        return FAILED;
      }
      main.updateInstancePidAfterShutdown();
    } while (Boolean.getBoolean("karaf.restart"));
    return running.getExitCode();
  }

  private Bundle[] bundles() {
    var main = running;
    var framework = main == null ? null : main.getFramework();
    var context = framework == null ? null : framework.getBundleContext();
    try {
      return context == null ? new Bundle[0] : context.getBundles();
    } catch (IllegalStateException invalid) {
      // The context is invalid while the framework starts or stops.
      return new Bundle[0];
    }
  }

  /** The number of bundles that have started. */
  int started() {
    return (int) Arrays.stream(bundles()).filter(Container::started).count();
  }

  /** The names of the bundles that are not active, or the reason why there are none. */
  List<String> missing() {
    var bundles = bundles();
    if (bundles.length == 0) {
      return List.of("the container has not started");
    }
    var inactive =
        Arrays.stream(bundles).filter(b -> !started(b)).map(Bundle::getSymbolicName).toList();
    if (inactive.isEmpty()) {
      return List.of(
          "the container is still installing; it has %d bundles so far".formatted(bundles.length));
    }
    var named = String.join(", ", inactive.subList(0, Math.min(NAMED, inactive.size())));
    return List.of(
        "%d of %d bundles have not started: %s%s"
            .formatted(
                inactive.size(), bundles.length, named, inactive.size() > NAMED ? ", …" : ""));
  }

  private static boolean started(Bundle bundle) {
    boolean fragment = bundle.getHeaders().get(Constants.FRAGMENT_HOST) != null;
    return bundle.getState() == (fragment ? Bundle.RESOLVED : Bundle.ACTIVE);
  }
}
