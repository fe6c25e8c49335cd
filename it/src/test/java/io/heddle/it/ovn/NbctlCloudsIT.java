package io.heddle.it.ovn;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.it.platform.Cloud;
import io.heddle.it.platform.NbctlSteps;
import io.heddle.it.platform.Platform;
import io.heddle.northbound.access.CannotListenException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** ovn-nbctl can make all steps of each platform's cloud. */
class NbctlCloudsIT {
  @ParameterizedTest
  @EnumSource
  void eachStepIsOneTransaction(Platform platform) throws CannotListenException {
    try (var store = new NbctlStore()) {
      for (var words : NbctlSteps.of(Cloud.of(platform.ordinal()))) {
        if (!words.isEmpty()) {
          var answer = store.nbctl().run(words);
          assertEquals(0, answer.status(), answer::output);
        }
      }
    }
  }
}
