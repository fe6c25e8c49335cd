package io.heddle.framework.punt;

/** Sends packets to a switch. */
@FunctionalInterface
public interface Injector {
  /** Returns at once. The packet is lost if the switch is not reading. */
  void inject(Injection injection);

  /**
   * Says that the packet-in which is being handled gets its reply later. Other members keep the
   * packet until the result is run, so that a new owner of the switch can reply instead.
   */
  default Runnable postpone(PuntedPacket packet) {
    return () -> {};
  }
}
