package io.heddle.it.follower;

import static io.heddle.model.Eventually.becomes;

import io.heddle.northbound.raft.RaftStore;
import io.heddle.northbound.raft.settings.StoreSettings;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** A network in OVN, and an empty controller. */
abstract class FollowerTestBase {
  @TempDir Path folder;
  RunningOvn ovn;
  FollowingController heddle;

  final void begin(RunningOvn.Version version) throws Exception {
    ovn = new RunningOvn(version, folder);
    ovn.run(RunningOvn.NETWORK);
    openHeddle();
  }

  final void openHeddle() throws Exception {
    heddle = new FollowingController(RaftStore.open(StoreSettings.alone(folder.resolve("store"))));
  }

  final void closeHeddle() throws Exception {
    heddle.close();
    heddle.store.close();
  }

  /** Waits until Heddle has OVN's rows and keys. */
  final void assertFollows() {
    becomes(ovn.rows(ovn.northbound()), () -> ovn.rows(heddle.northbound));
    becomes(ovn.keys(ovn.southbound()), () -> ovn.keys(heddle.southbound));
  }

  @AfterEach
  final void stop() throws Exception {
    if (heddle != null) {
      closeHeddle();
    }
    if (ovn != null) {
      ovn.close();
    }
  }
}
