package io.heddle.it.ovn;

import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** {@link NbctlPacketsIT} with all packet files. */
class NbctlPacketsSoak {
  @TestFactory
  Stream<DynamicTest> files() throws IOException {
    return NbctlPacketsIT.tests(NbctlPacketsIT.possible());
  }
}
