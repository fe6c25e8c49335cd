package io.heddle.feature.neighbour;

import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.model.progress.Progress;
import io.heddle.runtime.BackgroundTasks;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Learned addresses whose rows are on their way to the hosts. A host reports the announcements that
 * differ from its flows, so it misses a move that comes before the flows of the last one. Each
 * address therefore needs one check after they are installed. For one thread at a time.
 */
final class NewBindings {
  private final Progress progress;
  private final Runnable onInstalled;

  /** Those that {@link #installation} covers. */
  private List<Neighbour> awaited = List.of();

  private CompletableFuture<Void> installation = CompletableFuture.completedFuture(null);

  /** Those that were written since, up to {@link #revision}. */
  private final Set<Neighbour> later = new LinkedHashSet<>();

  private long revision;

  /**
   * @param onInstalled is called when {@link #take} has a result; must not block
   */
  NewBindings(Progress progress, Runnable onInstalled) {
    this.progress = progress;
    this.onInstalled = onInstalled;
  }

  void add(Neighbour neighbour, long written) {
    later.add(neighbour);
    revision = written;
  }

  void remove(Neighbour neighbour) {
    later.remove(neighbour);
  }

  /** Returns the addresses that all hosts have got since the last call. */
  List<Neighbour> take() {
    if (!installation.isDone()) {
      return List.of();
    }
    var installed = awaited;
    awaited = List.copyOf(later);
    later.clear();
    if (!awaited.isEmpty()) {
      installation = progress.whenInstalled(revision);
      BackgroundTasks.whenComplete(installation, (nothing, failure) -> onInstalled.run());
    }
    return installed;
  }

  void close() {
    installation.cancel(false);
  }
}
