package io.heddle.compiler;

import io.heddle.framework.plan.Plans;
import io.heddle.model.progress.Progress;
import io.heddle.model.state.Change;
import io.heddle.model.store.Edit;
import io.heddle.v1.Chassis;
import io.heddle.v1.Operation;
import java.util.List;

/** Sends the plans of a test's network to followers, on the test's thread. */
public final class FollowedNetwork {
  private final PlanFollowers followers = new PlanFollowers(new Progress());
  private final TestNetwork world;

  public FollowedNetwork(TestNetwork world) {
    this.world = world;
  }

  public void follow(String chassis, Plans.Follower follower) {
    followers.add(world.network(), world.uuid(Chassis.class, chassis), follower);
  }

  public void commit(Operation... operations) {
    commit(List.of(operations));
  }

  public void commit(List<Operation> operations) {
    compile(world.commitOnly(Edit.observation(operations)));
  }

  /** Follows {@link TestNetwork#commitOnly}. */
  public void compile(List<Change> changes) {
    var step = world.network().update(world.snapshot(), changes);
    followers.compiled(world.network(), step, world.snapshot().revision());
  }
}
