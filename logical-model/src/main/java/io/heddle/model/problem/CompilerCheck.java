package io.heddle.model.problem;

import io.heddle.model.state.Snapshot;
import java.util.List;

/** The compiler, for programs that find it with {@link java.util.ServiceLoader}. */
public interface CompilerCheck {
  /** Compiles all rows and returns the problems of their flows. */
  List<Problem> problems(Snapshot snapshot);
}
