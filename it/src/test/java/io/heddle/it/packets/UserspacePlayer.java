package io.heddle.it.packets;

import io.heddle.openflow.wire.ListenException;
import io.heddle.packets.Script;
import java.io.IOException;

/** Plays packet files on switches with a dummy datapath. */
final class UserspacePlayer implements PacketPlayer, TestSwitch.Pool<DummySwitch> {
  private static final int USUAL_HOSTS = 4;

  private final SwitchPool pool;
  private final PrintedFlows printed = new PrintedFlows();

  UserspacePlayer() throws IOException {
    this.pool = new SwitchPool(USUAL_HOSTS);
  }

  @Override
  public Script play(Script script) throws ListenException {
    // The last dump has the learned flows.
    return RealHosts.play(script, this, DummySwitch::flows);
  }

  @Override
  public DummySwitch take() {
    var host = pool.take();
    host.watchDumps(dump -> printed.require(host, dump));
    return host;
  }

  @Override
  public void give(DummySwitch unused) {
    pool.give(unused);
  }

  @Override
  public void close() throws IOException {
    pool.close();
    printed.close();
  }
}
