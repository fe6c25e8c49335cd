package io.heddle.it.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Thorough;
import io.heddle.model.cluster.Ownership;
import io.heddle.openflow.OpenflowSettings;
import io.heddle.ovsdb.OvsdbSettings;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** While many hosts reconnect, whole members that are only slow keep their hosts. */
@Thorough
class OverloadedMembersTest {
  @Test
  void aReconnectWithASlowMemberMovesNoHost() {
    var cloud = new GrowingCloud();
    cloud.join(15);
    cloud.rest(Duration.ofSeconds(30));
    var cluster = cloud.cluster();
    var slow =
        cloud.members().stream().filter(one -> one != cloud.leader()).findAny().orElseThrow();
    assertTrue(cluster.hosts().stream().limit(15).anyMatch(h -> cluster.owner(h).get() == slow));
    long epoch = Ownership.of(cluster.log().newest(), "", false).epoch();

    slow.beBusy(Duration.ofSeconds(9));
    cluster.wires().disconnect(OvsdbSettings.OVSDB_PORT);
    cluster.wires().disconnect(OpenflowSettings.PORT);
    cloud.rest(Duration.ofSeconds(9));
    var process = slow.life().orElseThrow().scheduler;
    process.pause();
    cloud.rest(Duration.ofSeconds(4));
    process.resume();
    cloud.rest(Duration.ofSeconds(40));

    cloud.awaitFlows();
    assertEquals(
        epoch, Ownership.of(cluster.log().newest(), "", false).epoch(), cluster.story()::summary);
  }

  @Test
  void aMemberThatIsCutOffDuringAReconnectLosesItsHostsWithinFiveSeconds() {
    var cloud = new GrowingCloud();
    cloud.join(15);
    cloud.rest(Duration.ofSeconds(30));
    var cluster = cloud.cluster();
    var lost =
        cloud.members().stream().filter(one -> one != cloud.leader()).findAny().orElseThrow();
    cluster.wires().disconnect(OvsdbSettings.OVSDB_PORT);
    cluster.wires().disconnect(OpenflowSettings.PORT);
    cloud.rest(Duration.ofSeconds(5));
    assertTrue(cluster.hosts().stream().limit(15).anyMatch(h -> cluster.owner(h).get() == lost));

    for (var other : cloud.members()) {
      cluster.wires().cut(lost.address(), other.address());
      cluster.wires().cut(other.address(), lost.address());
    }
    cloud.rest(Duration.ofSeconds(5));
    assertTrue(cluster.hosts().stream().limit(15).noneMatch(h -> cluster.owner(h).get() == lost));
  }
}
