package io.heddle.model.activity;

/**
 * Changes the levels of the log until the next start. The container registers itself here; without
 * one, levels cannot be changed.
 */
public final class LogLevels {
  /** Sets levels. */
  @FunctionalInterface
  public interface Setter {
    /**
     * @param logger such as "io.heddle", or "ROOT" for all
     * @param level such as "DEBUG", or "DEFAULT" for that of the parent
     * @throws IllegalArgumentException if there is no such level
     */
    void set(String logger, String level);
  }

  private volatile Setter setter =
      (logger, level) -> {
        throw new IllegalArgumentException("log levels cannot be changed here");
      };

  public void setBy(Setter now) {
    setter = now;
  }

  /** Sets a level; see {@link Setter}. */
  public void set(String logger, String level) {
    setter.set(logger, level);
  }
}
