package io.heddle.northbound.authority;

import com.google.common.collect.Iterables;
import io.heddle.model.apply.StateMachine;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Identity;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.TreeMap;

/** The identities of a cluster that continues with one member. */
public final class RecoveredIdentities {
  private RecoveredIdentities() {}

  /**
   * Returns the rows in which the folder's member has its present key, and the others are revoked.
   *
   * @param later identities that are probably newer than the rows; they undo no revocation there
   */
  public static Snapshot of(Snapshot rows, List<Identity> later, ClusterFolder folder)
      throws IOException, GeneralSecurityException {
    var all = new TreeMap<String, Identity>();
    for (var identity : Iterables.concat(new Identities(rows).all(), later)) {
      all.merge(identity.getName(), identity, (old, next) -> old.getRevoked() ? old : next);
    }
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
    var result = rows;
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
