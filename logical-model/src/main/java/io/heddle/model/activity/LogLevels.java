package io.heddle.model.activity;

/** Changes the levels of the log until the next start. */
@FunctionalInterface
public interface LogLevels {
  /** Without a container, levels cannot be changed. */
  LogLevels FIXED =
      (logger, level) -> {
        throw new IllegalArgumentException("log levels cannot be changed here");
      };

  /**
   * @param logger such as "io.heddle", or "ROOT" for all
   * @param level such as "DEBUG", or "DEFAULT" for that of the parent
   * @throws IllegalArgumentException if there is no such level
   */
  void set(String logger, String level);
}
