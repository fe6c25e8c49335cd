package io.heddle.northbound.raft;

import io.heddle.model.Eventually;
import io.heddle.northbound.raft.settings.StoreSettings;
import java.nio.file.Path;

/** For stores in real time whose time limits are not the subject of the test. */
public final class PatientSettings {
  private PatientSettings() {}

  public static StoreSettings alone(Path data) {
    return StoreSettings.alone(data)
        .withCommitTimeout(Eventually.PATIENCE)
        .withOpenTimeout(Eventually.PATIENCE);
  }
}
