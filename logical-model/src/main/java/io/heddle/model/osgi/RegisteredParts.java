package io.heddle.model.osgi;

import io.heddle.model.activity.LogLevels;
import io.heddle.model.activity.OwnActivity;
import io.heddle.model.wiring.LaterParts;
import io.heddle.runtime.Assembly;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.util.tracker.ServiceTracker;

/** Finds the later parts among the services of the container. */
final class RegisteredParts implements LaterParts, AutoCloseable {
  private final Assembly trackers = new Assembly();
  private final ServiceTracker<CompilerAnswers, CompilerAnswers> compiler;
  private final ServiceTracker<SwitchAnswers, SwitchAnswers> switches;
  private final ServiceTracker<OwnActivity, OwnActivity> activity;
  private final ServiceTracker<LogLevels, LogLevels> logLevels;

  RegisteredParts(BundleContext context) {
    compiler = track(context, CompilerAnswers.class);
    switches = track(context, SwitchAnswers.class);
    activity = track(context, OwnActivity.class);
    logLevels = track(context, LogLevels.class);
  }

  @Override
  public Optional<CompilerAnswers> compiler() {
    return Optional.ofNullable(compiler.getService());
  }

  @Override
  public Optional<SwitchAnswers> switches() {
    return Optional.ofNullable(switches.getService());
  }

  @Override
  public Optional<OwnActivity> activity() {
    return Optional.ofNullable(activity.getService());
  }

  @Override
  public Optional<LogLevels> logLevels() {
    return Optional.ofNullable(logLevels.getService());
  }

  @Override
  public void close() {
    trackers.close();
  }

  private <T> ServiceTracker<T, T> track(BundleContext context, Class<T> type) {
    var tracker = new ServiceTracker<T, T>(context, type, null);
    tracker.open();
    trackers.onClose(tracker::close);
    return tracker;
  }
}
