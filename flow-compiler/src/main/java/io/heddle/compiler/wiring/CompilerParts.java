package io.heddle.compiler.wiring;

import io.heddle.analysis.capture.Captures;
import io.heddle.analysis.reach.Analyzer;
import io.heddle.analysis.reach.GuardWatch;
import io.heddle.compiler.CheckedPacketIns;
import io.heddle.compiler.CompileLoop;
import io.heddle.compiler.EncapsulationChange;
import io.heddle.compiler.HeapGuard;
import io.heddle.compiler.Network;
import io.heddle.compiler.PortStatus;
import io.heddle.compiler.Reach;
import io.heddle.feature.Features;
import io.heddle.framework.expression.Expression;
import io.heddle.framework.punt.PacketInDispatcher;
import io.heddle.framework.punt.PacketInReceiver;
import io.heddle.model.analysis.AccessAnalysis;
import io.heddle.model.analysis.Reachability;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Membership;
import io.heddle.model.cluster.Ownership;
import io.heddle.model.problem.MatchCheck;
import io.heddle.model.progress.PlanHashes;
import io.heddle.model.store.Store;
import io.heddle.model.wiring.Boards;
import io.heddle.model.wiring.LaterParts.CompilerAnswers;
import io.heddle.runtime.Assembly;
import io.heddle.runtime.Scheduler;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The compiler of a member, its analysis of all packets and its packet-in handlers. */
public final class CompilerParts implements CompilerAnswers, AutoCloseable {
  private final Assembly parts = new Assembly();
  private final CompileLoop loop;
  private final Reach reach;
  private final Analyzer analyzer;
  private final PacketInReceiver packetIns;

  /** Starts the parts; after a failure, none is left running. */
  public CompilerParts(
      Boards boards,
      Store store,
      Membership membership,
      MemberMessenger messenger,
      Scheduler scheduler) {
    this(boards, store, membership, messenger, scheduler, new HeapGuard(membership.view().self()));
  }

  /** The same with another heap than that of the process. */
  public CompilerParts(
      Boards boards,
      Store store,
      Membership membership,
      MemberMessenger messenger,
      Scheduler scheduler,
      HeapGuard heap) {
    var progress = boards.progress();
    var problems = boards.problems();
    var ownership = Ownership.of(membership);
    try {
      loop =
          parts.add(
              new CompileLoop(
                  store,
                  Features.ALL,
                  progress,
                  problems,
                  boards.announcements(),
                  scheduler,
                  heap));
      var captures =
          parts.add(
              new Captures(store, membership, messenger, progress, Reach.flows(loop), scheduler));
      reach = new Reach(loop, Optional.of(captures));
      analyzer = parts.add(new Analyzer(scheduler));
      parts.add(new GuardWatch(store, analyzer, problems));
      var handlers =
          parts.add(
              new PacketInDispatcher(
                  Features.registered(),
                  store,
                  problems,
                  boards.tunnels(),
                  messenger,
                  ownership,
                  progress,
                  loop::arePeers,
                  scheduler));
      parts.add(new PortStatus(store, progress, ownership, handlers.trials()::first, scheduler));
      parts.add(
          new EncapsulationChange(store, progress, ownership, handlers.trials()::start, scheduler));
      packetIns = new CheckedPacketIns(loop, handlers, captures);
    } catch (RuntimeException fault) {
      parts.close();
      throw fault;
    }
  }

  public CompileLoop loop() {
    return loop;
  }

  public PacketInReceiver packetIns() {
    return packetIns;
  }

  @Override
  public Reachability.Source reachability() {
    return reach;
  }

  @Override
  public AccessAnalysis.Source analysis() {
    return analyzer;
  }

  @Override
  public MatchCheck.Reader language() {
    return Expression::fault;
  }

  @Override
  public CompletableFuture<PlanHashes> plans() {
    return loop.read(Network::hashes);
  }

  @Override
  public void close() {
    parts.close();
  }
}
