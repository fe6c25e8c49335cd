package io.heddle.runtime;

import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Parts that are closed in the reverse order of their start. Not thread-safe. */
public final class Assembly implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Assembly.class);

  private final Deque<AutoCloseable> parts = new ArrayDeque<>();

  /** Takes a part that has started, and returns it. */
  public <T extends AutoCloseable> T add(T part) {
    parts.push(part);
    return part;
  }

  /** Takes a step that undoes something. */
  public void onClose(Runnable step) {
    parts.push(step::run);
  }

  /** Closes each part once, also if another one fails. */
  @Override
  public void close() {
    while (!parts.isEmpty()) {
      var part = parts.pop();
      try {
        part.close();
      } catch (Exception fault) {
        LOG.error("{} failed to stop", part.getClass().getSimpleName(), fault);
      }
    }
  }
}
