package io.heddle.framework.punt;

/** Sends packets to a switch. */
@FunctionalInterface
public interface Injector {
  /** Returns at once. The packet is lost if the switch is not reading. */
  void inject(Injection injection);
}
