package io.heddle.it;

import io.heddle.model.activity.LogLevels;
import io.heddle.model.activity.OwnActivity;
import io.heddle.model.wiring.LaterParts;
import io.heddle.runtime.Assembly;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** Stands in for the container's registry of services, in the lab and in the simulation. */
public final class MemberBundles implements LaterParts, AutoCloseable {
  private final Assembly parts = new Assembly();
  private final List<AutoCloseable> running = new CopyOnWriteArrayList<>();

  /** Offers the parts of a bundle to the others until they are closed, and returns them. */
  public <T extends AutoCloseable> T add(T bundle) {
    running.add(parts.add(bundle));
    parts.onClose(() -> running.remove(bundle));
    return bundle;
  }

  @Override
  public Optional<CompilerAnswers> compiler() {
    return find(CompilerAnswers.class);
  }

  @Override
  public Optional<SwitchAnswers> switches() {
    return find(SwitchAnswers.class);
  }

  @Override
  public Optional<OwnActivity> activity() {
    return find(OwnActivity.class);
  }

  @Override
  public Optional<LogLevels> logLevels() {
    return find(LogLevels.class);
  }

  @Override
  public void close() {
    parts.close();
  }

  private <T> Optional<T> find(Class<T> type) {
    return running.stream().filter(type::isInstance).map(type::cast).findFirst();
  }
}
