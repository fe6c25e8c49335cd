package io.heddle.it.follower;

import static io.heddle.model.Eventually.becomes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.it.follower.RunningOvn.Version;
import io.heddle.model.migration.HostController;
import io.heddle.model.store.Edit;
import io.heddle.v1.MacBinding;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A move from an OVN whose databases have three servers each. */
@Tag("long")
class ClusteredOvnIT extends FollowerTestBase {
  private void killLeaders() {
    ovn.stop(ovn.leader("nb"));
    ovn.stop(ovn.leader("sb"));
  }

  @Test
  void theMoveOutlastsTheLeadersOfOvn() throws Exception {
    ovn = new RunningOvn(Version.INSTALLED, folder, true);
    ovn.run(RunningOvn.NETWORK);
    openHeddle();
    heddle.start(ovn);
    heddle.assign("hv1", HostController.HEDDLE);
    heddle.assign("hv2", HostController.HEDDLE);

    var leaders = List.of(ovn.leader("nb"), ovn.leader("sb"));
    killLeaders();
    var learned = MacBinding.newBuilder().setLogicalPort("lr0-pub").setIp("198.51.100.9");
    heddle.observe(Edit.put(learned.setMac("02:00:00:00:00:01").build()));
    ovn.leader("sb");
    ovn.leader("nb");
    ovn.run("nb lsp-add sw0 vm3 -- lsp-set-addresses vm3 dynamic");
    assertFollows();
    becomes("02:00:00:00:00:01", () -> ovn.run("sb --bare --columns=mac list MAC_Binding"));
    becomes(List.of(), heddle.problems::list);

    // The first addresses belong to servers that are behind, and the finish meets an election.
    leaders.forEach(ovn::startMember);
    ovn.run("nb lsp-del vm1 -- ls-add last");
    var rows = ovn.rows(ovn.northbound());
    killLeaders();
    heddle.succeed("migrate", "finish");
    assertEquals(rows, ovn.rows(heddle.northbound));
  }
}
