package io.heddle.web;

import io.heddle.model.AccessAnalysis;
import io.heddle.model.Cluster;
import io.heddle.model.Progress;
import io.heddle.model.Reachability;
import io.heddle.model.Readiness;
import io.heddle.model.Store;
import io.heddle.model.activity.ActivityReader;
import io.heddle.model.counter.CounterReader;
import io.heddle.model.observation.ConnectionReader;
import io.heddle.model.problem.Problems;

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
