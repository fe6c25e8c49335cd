package io.heddle.it.packets;

/** {@link PacketsIT} with all packet files. */
class PacketsSoak extends PacketsIT {
  @Override
  boolean playsAll() {
    return true;
  }
}
