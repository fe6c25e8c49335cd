package io.heddle.compiler.check;

import io.heddle.compiler.Network;
import io.heddle.feature.Features;
import io.heddle.model.problem.CompilerCheck;
import io.heddle.model.problem.Problem;
import io.heddle.model.state.Snapshot;
import java.util.List;

/** Compiles a network with all features, outside of a controller. */
public final class WholeCompilation implements CompilerCheck {
  public WholeCompilation() {}

  @Override
  public List<Problem> problems(Snapshot snapshot) {
    return Network.of(Features.ALL, snapshot.valid()).problems();
  }
}
