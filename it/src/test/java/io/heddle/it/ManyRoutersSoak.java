package io.heddle.it;

import io.heddle.compiler.ManyRoutersTest;

/** The same counts with 5,000 routers, which take minutes to compile and trace. */
class ManyRoutersSoak extends ManyRoutersTest {
  @Override
  protected int routers() {
    return 5_000;
  }
}
