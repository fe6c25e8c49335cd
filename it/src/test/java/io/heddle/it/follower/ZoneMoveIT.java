package io.heddle.it.follower;

import static io.heddle.model.Eventually.becomes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.it.follower.RunningOvn.Version;
import io.heddle.model.migration.HostController;
import io.heddle.v1.Chassis;
import org.junit.jupiter.api.Test;

/** A move of a zone that ovn-ic has joined with another one. ovn-sbctl stands in for ovn-ic. */
class ZoneMoveIT extends FollowerTestBase {
  @Test
  void aPortOfAnotherZoneFollowsItsGatewayAndStaysThere() throws Exception {
    begin(Version.INSTALLED);
    ovn.run(
        """
        nb ls-add ts -- lsp-add ts far -- lsp-set-type far remote
        for n in 8 9; do sb chassis-add gw$n geneve 192.0.2.$n -- set Chassis gw$n other_config:is-remote=true; done
        sb lsp-bind far gw8
        """);
    heddle.start(ovn);
    becomes(heddle.uuid(Chassis.class, "gw8").toString(), this::gateway);

    ovn.run("sb lsp-unbind far -- lsp-bind far gw9; nb lsp-set-addresses far 02:00:00:00:00:09");
    heddle.assign("hv1", HostController.HEDDLE);
    heddle.assign("hv2", HostController.HEDDLE);
    heddle.succeed("migrate", "finish");
    assertEquals(heddle.uuid(Chassis.class, "gw9").toString(), gateway());
  }

  private String gateway() {
    return ovn.run("ovn-sbctl --db=" + heddle.southbound + " get Port_Binding far chassis");
  }
}
