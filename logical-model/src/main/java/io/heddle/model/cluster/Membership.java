package io.heddle.model.cluster;

import io.heddle.model.store.Store;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The members of the cluster that replicate the {@link Store}, as this member sees them. Other
 * members may have a different view at the same time; whatever all must agree on goes through the
 * store.
 */
public interface Membership {
  /** Returns the cluster ID, which is the same on all members and never changes. */
  UUID cluster();

  /** Returns the current view of this member. */
  View view();

  /**
   * Returns false from a start without a majority until this member has caught up, and after its
   * history has diverged.
   */
  default boolean isCurrent() {
    return true;
  }

  /**
   * Returns whether a member has answered before, has not left, and its machine still accepts
   * connections for it. If it is not live, its process is slow or stands still.
   */
  default boolean mayRun(String member) {
    return false;
  }

  /**
   * Calls the listener with every view that differs from the one before, in order, from the
   * returned subscription's {@link Subscription#from} on. The listener must return quickly.
   */
  Subscription subscribe(Consumer<View> listener);

  /**
   * View of one member.
   *
   * @param self the name of that member
   * @param members the names of all voting members, including {@code self} unless it was removed
   * @param live the members that respond, including {@code self}
   * @param leader the leader, as far as this member knows; empty during an election, and while this
   *     member has no contact with a leader
   * @param term the newest term that this member knows; it grows with each election
   */
  record View(
      String self,
      SortedSet<String> members,
      SortedSet<String> live,
      Optional<String> leader,
      long term) {
    public View {
      members = Collections.unmodifiableSortedSet(new TreeSet<>(members));
      live = Collections.unmodifiableSortedSet(new TreeSet<>(live));
    }

    /** Returns the view of a single member, which is the leader. */
    public static View alone(String self, long term) {
      var only = new TreeSet<>(List.of(self));
      return new View(self, only, only, Optional.of(self), term);
    }

    /** Returns whether this member is the leader. */
    public boolean leads() {
      return leader.filter(self::equals).isPresent();
    }

    /** Returns whether enough members respond to commit. */
    public boolean majority() {
      return 2 * live.size() > members.size();
    }
  }

  /** Ends the listener's calls when closed. */
  interface Subscription extends AutoCloseable {
    /** Returns the view before the first one that the listener receives. */
    View from();

    @Override
    void close();
  }
}
