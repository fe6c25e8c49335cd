package io.heddle.console.osgi;

import io.heddle.console.LogLevel;
import io.heddle.model.activity.LogLevels;
import org.apache.karaf.log.core.LogService;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Lets clients of the API change levels of the log. */
@Component(service = LogLevels.class, immediate = true)
public final class RemoteLogLevels implements LogLevels {
  private final LogService logs;

  @Activate
  public RemoteLogLevels(@Reference LogService logs) {
    this.logs = logs;
  }

  @Override
  public void set(String logger, String level) {
    LogLevel.set(logs, logger, level);
  }
}
