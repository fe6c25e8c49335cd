package io.heddle.compiler;

import io.heddle.analysis.capture.Captures;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.punt.CopiedPacket;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.Injector;
import io.heddle.framework.punt.PacketInReceiver;
import io.heddle.framework.punt.PuntedPacket;
import java.util.List;
import java.util.UUID;

/**
 * Drops packet-ins about networks in which their chassis takes no part; see {@link PacketOrigins}.
 */
public record CheckedPacketIns(CompileLoop compiler, PacketInReceiver handlers, Captures captures)
    implements PacketInReceiver {
  @Override
  public void copied(UUID chassis, CopiedPacket copy) {
    captures.copied(chassis, copy);
  }

  @Override
  public void punted(UUID chassis, PuntedPacket packet, Injector back) {
    if (compiler.accepts(chassis, packet)) {
      handlers.punted(chassis, packet, back);
    }
  }

  @Override
  public boolean deputizes(Punt reason) {
    return handlers.deputizes(reason);
  }

  @Override
  public boolean sendsHeartbeats() {
    return handlers.sendsHeartbeats();
  }

  @Override
  public void deputized(UUID chassis, Injector back) {
    handlers.deputized(chassis, back);
  }

  @Override
  public List<Injection> afterFlows() {
    return handlers.afterFlows();
  }

  @Override
  public void connected(UUID chassis, Injector back) {
    handlers.connected(chassis, back);
  }

  @Override
  public void disconnected(UUID chassis, Injector back) {
    handlers.disconnected(chassis, back);
  }
}
