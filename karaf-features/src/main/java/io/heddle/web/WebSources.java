package io.heddle.web;

import io.heddle.model.activity.ActivityReader;
import io.heddle.model.activity.Readiness;
import io.heddle.model.analysis.AccessAnalysis;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.cluster.Cluster;
import io.heddle.model.counter.CounterReader;
import io.heddle.model.observation.ConnectionReader;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.store.Store;

/** The parts of Heddle that the page shows. */
public record WebSources(
    Store store,
    Progress progress,
    Problems problems,
    Cluster cluster,
    Readiness readiness,
    Reachability reachability,
    AccessAnalysis analysis,
    CounterReader counters,
    ActivityReader activity,
    ConnectionReader connections) {}
