package io.heddle.compiler.osgi;

import io.heddle.compiler.CompileLoop;
import io.heddle.compiler.wiring.CompilerParts;
import io.heddle.framework.plan.Plans;
import io.heddle.framework.punt.PacketInReceiver;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Membership;
import io.heddle.model.store.Store;
import io.heddle.model.wiring.Boards;
import io.heddle.model.wiring.LaterParts.CompilerAnswers;
import io.heddle.runtime.Assembly;
import io.heddle.runtime.Scheduler;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/** Runs the compiler and the packet-in handlers while their services are available. */
@Component(
    service = {},
    immediate = true)
public final class Compiling {
  private final Assembly running = new Assembly();

  @Activate
  public Compiling(
      BundleContext context,
      @Reference Boards boards,
      @Reference Store store,
      @Reference Membership membership,
      @Reference MemberMessenger memberMessenger) {
    var parts =
        running.add(
            new CompilerParts(boards, store, membership, memberMessenger, Scheduler.system()));
    running.onClose(context.registerService(CompilerAnswers.class, parts, null)::unregister);
    var names = new String[] {Plans.class.getName(), CompileLoop.class.getName()};
    running.onClose(context.registerService(names, parts.loop(), null)::unregister);
    running.onClose(
        context.registerService(PacketInReceiver.class, parts.packetIns(), null)::unregister);
  }

  @Deactivate
  void stop() {
    running.close();
  }
}
