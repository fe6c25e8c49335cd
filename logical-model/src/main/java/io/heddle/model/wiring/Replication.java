package io.heddle.model.wiring;

import io.heddle.model.cluster.Cluster;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Membership;
import io.heddle.model.store.Store;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What the log and its transport give the other parts of a member.
 *
 * @param store checks no guards
 * @param fault returns why the log cannot be written, or soon cannot; may take some time
 */
public record Replication(
    Store store,
    Membership membership,
    MemberMessenger messenger,
    Cluster cluster,
    Supplier<Optional<String>> fault) {}
