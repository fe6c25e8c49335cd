package io.heddle.northbound.authority;

import io.heddle.model.apply.StateMachine;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.RevisionJump;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.AuthorityChange;
import io.heddle.v1.Identity;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The identities of a cluster that continues with one member. */
public final class RecoveredIdentities {
  private final Snapshot rows;
  private final Map<String, Identity> all = new TreeMap<>();

  /** That of the newest identities so far. */
  private long revision;

  public RecoveredIdentities(Snapshot rows) {
    this.rows = rows;
    this.revision = rows.revision();
    new Identities(rows).all().forEach(identity -> all.put(identity.getName(), identity));
  }

  /**
   * Takes the identities of other rows if these are newer.
   *
   * @return the names whose newest key or role is not known
   */
  public List<String> consider(Snapshot other) {
    return take(other.revision(), new Identities(other).all());
  }

  /** The same for those that a member has noted. Older versions have noted no revision. */
  public List<String> consider(ClusterFolder folder) throws IOException {
    var noted = folder.identitiesRevision();
    return noted.isPresent()
        ? take(noted.get(), folder.identities())
        : merge(folder.identities(), true);
  }

  private List<String> take(long at, List<Identity> identities) {
    boolean newer = at > revision;
    boolean unordered = RevisionJump.mayLieBetween(at, revision);
    revision = Math.max(revision, at);
    if (unordered) {
      return merge(identities, newer);
    }
    if (newer) {
      identities.forEach(identity -> all.put(identity.getName(), identity));
    }
    return List.of();
  }

  /** Either side may lack changes of the other, so a revocation on either side counts. */
  private List<String> merge(List<Identity> identities, boolean preferred) {
    var unclear = new ArrayList<String>();
    for (var identity : identities) {
      var old = all.getOrDefault(identity.getName(), identity);
      boolean wins = !old.getRevoked() && (preferred || identity.getRevoked());
      all.put(identity.getName(), wins ? identity : old);
      if (!old.getKey().equals(identity.getKey()) || !old.getRole().equals(identity.getRole())) {
        unclear.add(identity.getName());
      }
    }
    return unclear;
  }

  /**
   * Returns the rows in which the folder's member has its present key, and the others are revoked.
   */
  public Snapshot rowsFor(ClusterFolder folder) throws IOException, GeneralSecurityException {
    var own = folder.own();
    all.replaceAll(
        (name, old) ->
            old.getType().equals(own.getType())
                ? Identities.withoutKey(old).setRevoked(true).build()
                : old);
    var former =
        all.getOrDefault(own.getName(), own).getFormerKeysList().stream()
            .filter(key -> !key.equals(own.getKey()));
    all.put(own.getName(), own.toBuilder().addAllFormerKeys(former.toList()).build());
    // The folder may be of another time than the rows. A replacement begins anew from the folder.
    var result =
        AuthorityReplacement.current(rows).isEmpty()
            ? rows
            : StateMachine.apply(
                    rows,
                    Edit.observation(Edit.delete(AuthorityChange.class, AuthorityReplacement.ROW)))
                .snapshot();
    for (var identity : all.values()) {
      var applied = StateMachine.apply(result, new Identities(result).writing(List.of(identity)));
      if (applied.outcome() instanceof Outcome.Refused refused) {
        throw new IOException(
            "these rows cannot have the cluster's identities: " + refused.violations());
      }
      result = applied.snapshot();
    }
    return result;
  }
}
