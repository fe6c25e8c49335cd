package io.heddle.model.cluster;

import io.heddle.model.schema.FormatVersion;
import io.heddle.model.store.Store;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** The cluster as operators see and change it. */
public interface Cluster {
  /**
   * Returns the random cluster ID that was chosen at bootstrap; each member's data directory
   * contains it.
   */
  UUID id();

  /** Returns the name of this member. */
  String self();

  /** Returns the newest term that this member knows. */
  long term();

  /** Returns all members of the cluster, sorted by name, as this member sees them. */
  List<Member> members();

  /** Returns the names of the members, and of one whose removal an election may still undo. */
  default List<String> known() {
    return members().stream().map(Member::name).toList();
  }

  /** Returns why TLS with a member fails, if that is why it is not live. */
  default Optional<String> refusal(String member) {
    return Optional.empty();
  }

  /** Returns the members that have stopped because their history differs, this one included. */
  default Set<String> diverged() {
    return Set.of();
  }

  /**
   * Removes a failed member permanently, so that it no longer counts towards the quorum. If it
   * comes back, it is rejected unless its data directory is empty.
   *
   * <p>Fails with an {@link IllegalArgumentException} if there is no such member or it is alive,
   * and with {@link Store.UnavailableException} if there is no quorum for the change.
   */
  CompletableFuture<Void> remove(String name);

  /**
   * A member and its state.
   *
   * @param address its "host:port"; empty if it is unknown or there is only one member
   * @param votes false for a member that is still catching up with the log
   * @param live whether it responds
   * @param leads whether it is the leader
   * @param told its last reported progress, if it is live
   */
  record Member(
      String name,
      Optional<String> address,
      boolean votes,
      boolean live,
      boolean leads,
      Optional<Reached> told) {}

  /**
   * Progress of a member.
   *
   * @param revision the newest revision that it has applied
   * @param entry the last log entry that it has applied
   * @param version the newest format version that it supports (see {@link FormatVersion})
   */
  record Reached(long revision, long entry, int version) {}
}
