package io.heddle.northbound.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.v1.Controller;
import io.heddle.v1.api.GetMembersResponse;
import io.heddle.v1.api.MigrationStatus;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The target that {@code migrate host} prints. */
class ManagerTargetTest {
  private static final Controller M1 = controller("m1", "ssl:192.0.2.1:6640");
  private static final Controller M2 = controller("m2", "ssl:192.0.2.2:6640");
  private static final Controller M3 = controller("m3", "ssl:[2001:db8::3]:6640");

  @Test
  void theAnsweringMemberComesFirst() {
    assertEquals(Optional.of(M3.getOvsdb()), ManagerTarget.live(List.of(M1, M2, M3), seenByM3()));
  }

  @Test
  void aFailedMemberIsNeverNamed() {
    assertEquals(Optional.of(M2.getOvsdb()), ManagerTarget.live(List.of(M1, M2), seenByM3()));
    assertEquals(Optional.empty(), ManagerTarget.live(List.of(M1), seenByM3()));
  }

  @Test
  void aGuessHasThePortAndTheMethodOfTheListener() {
    var tls = MigrationStatus.newBuilder().setManagerPort(16640).setManagerTls(true).build();
    assertEquals(
        Optional.of("ssl:[2001:db8::1]:16640"),
        ManagerTarget.guess("[2001:db8::1]:50051", tls, ""));
  }

  private static GetMembersResponse seenByM3() {
    var cluster = GetMembersResponse.newBuilder().setSelf("m3");
    cluster.addMembersBuilder().setName("m1");
    cluster.addMembersBuilder().setName("m2").setLive(true);
    cluster.addMembersBuilder().setName("m3").setLive(true);
    return cluster.build();
  }

  private static Controller controller(String name, String target) {
    return Controller.newBuilder().setName(name).setOvsdb(target).build();
  }
}
