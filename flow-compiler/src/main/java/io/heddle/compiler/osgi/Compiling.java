package io.heddle.compiler.osgi;

import io.heddle.compiler.CheckedPacketIns;
import io.heddle.compiler.CompileLoop;
import io.heddle.compiler.EncapsulationChange;
import io.heddle.compiler.PortStatus;
import io.heddle.compiler.Reach;
import io.heddle.expression.Expression;
import io.heddle.feature.Features;
import io.heddle.model.AccessAnalysis;
import io.heddle.model.MemberMessenger;
import io.heddle.model.Membership;
import io.heddle.model.Ownership;
import io.heddle.model.Progress;
import io.heddle.model.Reachability;
import io.heddle.model.Store;
import io.heddle.model.activity.LossyTunnels;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.problem.MatchCheck;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Snapshot;
import io.heddle.plan.Plans;
import io.heddle.punt.PacketInDispatcher;
import io.heddle.punt.PacketInReceiver;
import io.heddle.reach.Analyzer;
import io.heddle.reach.GuardWatch;
import io.heddle.reach.WarmUp;
import java.util.List;
import java.util.function.Function;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/** Runs the compiler and the packet-in handlers while their services are available. */
@Component(
    service = {},
    immediate = true)
public final class Compiling {
  private final CompileLoop loop;
  private final Analyzer analyzer = new Analyzer();
  private final GuardWatch guards;
  private final WarmUp warmUp;
  private final PortStatus ports;
  private final EncapsulationChange encapsulation;
  private final PacketInDispatcher packetIns;
  private final ServiceRegistration<?> offered;
  private final ServiceRegistration<PacketInReceiver> handling;

  @Activate
  public Compiling(
      BundleContext context,
      @Reference Store store,
      @Reference Membership membership,
      @Reference MemberMessenger memberMessenger,
      @Reference Progress progress,
      @Reference Problems problems,
      @Reference LossyTunnels tunnels,
      @Reference MatchCheck language,
      @Reference Announcements announcements,
      @Reference Reachability reachability,
      @Reference AccessAnalysis analysis) {
    language.readBy(Expression::fault);
    this.loop = new CompileLoop(store, Features.ALL, progress, problems, announcements);
    reachability.answerBy(new Reach(loop));
    analysis.answerBy(analyzer);
    this.guards = new GuardWatch(store, analyzer, problems);
    this.warmUp = new WarmUp(store, progress, analyzer);
    Function<Snapshot, Ownership> ownership = s -> Ownership.of(s, membership.view());
    this.packetIns = Features.packetIns(store, problems, tunnels, memberMessenger, ownership);
    this.ports = new PortStatus(store, progress, ownership, packetIns.trials()::first);
    this.encapsulation =
        new EncapsulationChange(store, progress, ownership, packetIns.trials()::start);
    var names = List.of(Plans.class.getName(), CompileLoop.class.getName());
    this.offered = context.registerService(names.toArray(String[]::new), loop, null);
    this.handling =
        context.registerService(
            PacketInReceiver.class, new CheckedPacketIns(loop, packetIns), null);
  }

  @Deactivate
  void stop() {
    handling.unregister();
    offered.unregister();
    packetIns.close();
    encapsulation.close();
    ports.close();
    warmUp.close();
    guards.close();
    analyzer.close();
    loop.close();
  }
}
