package io.heddle.console.osgi;

import io.heddle.console.LogLevel;
import io.heddle.model.activity.LogLevels;
import org.apache.karaf.log.core.LogService;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Lets clients of the API change levels of the log. */
@Component(
    service = {},
    immediate = true)
public final class RemoteLogLevels {
  @Activate
  public RemoteLogLevels(@Reference LogLevels levels, @Reference LogService logs) {
    levels.setBy((logger, level) -> LogLevel.set(logs, logger, level));
  }
}
