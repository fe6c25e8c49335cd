package io.heddle.northbound.ovsdb.monitor;

import com.google.gson.JsonElement;
import io.heddle.northbound.ovsdb.database.Database;
import io.heddle.northbound.ovsdb.json.Json;

/** A client's subscription to the changes of a database. */
public record Monitor(JsonElement id, Version version, Database database, MonitorSpec spec) {
  /** The request that created the monitor, and the notification that it gets. */
  public enum Version {
    /** RFC 7047. */
    MONITOR("update"),
    /** With conditions and differences. */
    MONITOR_COND("update2"),
    /** Can also resume after a reconnect. */
    MONITOR_COND_SINCE("update3");

    private final String update;

    Version(String update) {
      this.update = update;
    }
  }

  Monitor changed(JsonElement newId, MonitorSpec newSpec) {
    return new Monitor(newId, version, database, newSpec);
  }

  boolean resumes() {
    return version == Version.MONITOR_COND_SINCE;
  }

  /** The start of an update message, up to the changes. */
  String head(long revision) {
    var since = resumes() ? "\"" + database.id(revision) + "\"," : "";
    return "{\"id\":null,\"method\":\""
        + version.update
        + "\",\"params\":["
        + Json.text(id)
        + ","
        + since;
  }

  /** The end of an update message, after the changes. */
  static String tail() {
    return "]}";
  }
}
