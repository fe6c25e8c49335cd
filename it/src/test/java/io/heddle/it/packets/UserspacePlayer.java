package io.heddle.it.packets;

import io.heddle.openflow.wire.ListenException;
import io.heddle.packets.Installation;
import io.heddle.packets.Script;
import java.io.IOException;

/** Plays packet files on switches with a dummy datapath. */
final class UserspacePlayer implements PacketPlayer {
  private static final int USUAL_HOSTS = 4;

  private final SwitchPool pool;

  UserspacePlayer() throws IOException {
    this.pool = new SwitchPool(USUAL_HOSTS);
  }

  @Override
  public Script play(Script script, Installation installation) throws ListenException {
    return RealHosts.play(script, installation, pool, DummySwitch::requireRestorable);
  }

  @Override
  public void close() throws IOException {
    pool.close();
  }
}
