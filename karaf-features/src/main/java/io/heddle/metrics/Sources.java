package io.heddle.metrics;

import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.bgp.BgpState;
import io.heddle.model.cluster.Cluster;
import io.heddle.model.counter.CounterReader;
import io.heddle.model.counter.TrafficTotals;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.store.Store;
import io.heddle.openflow.OpenflowSessions;
import io.heddle.ovsdb.OvsdbHosts;

/** The parts of Heddle that are measured. */
public record Sources(
    Store store,
    Progress progress,
    Problems problems,
    Cluster cluster,
    OpenflowSessions switches,
    OvsdbHosts hosts,
    LossyTunnels tunnels,
    CounterReader counters,
    TrafficTotals traffic,
    BgpState bgp) {}
