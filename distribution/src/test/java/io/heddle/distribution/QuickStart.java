package io.heddle.distribution;

/**
 * Saves processor time at the many starts of Heddle in these tests. {@link JavaVersionsIT} and
 * {@link PackageIT} start it as users do, without these savings.
 */
final class QuickStart {
  /** The instances are too short-lived to benefit from further optimisation. */
  static final String JAVA_OPTIONS =
      "-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote";

  private QuickStart() {}
}
