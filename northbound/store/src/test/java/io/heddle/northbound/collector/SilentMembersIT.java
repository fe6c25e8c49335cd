package io.heddle.northbound.collector;

import static io.heddle.model.Eventually.becomes;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.northbound.raft.TestCluster;
import io.heddle.runtime.Scheduler;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The other members report a dead member as a problem until it is back. */
class SilentMembersIT {
  @TempDir Path data;

  @Test
  void deadMemberIsReportedAsAProblem() throws Exception {
    try (var members = new TestCluster(data)) {
      members.open("m1", "m2", "m3");
      var problems = new Problems();
      try (var watch =
          new SilentMembers(members.store("m1").cluster(), problems, Scheduler.system())) {
        becomes(List.of(), problems::list);
        members.close("m3");
        becomes(List.of("m3"), () -> problems.list().stream().map(Problem::name).toList());
        var message = problems.list().get(0).message();
        assertTrue(message.contains("does not answer at localhost:"), message);
        members.open("m3");
        becomes(List.of(), problems::list);
      }
    }
  }
}
