package io.heddle.it;

/** {@link RandomCommitsIT} with a longer history. */
class RandomCommitsSoak extends RandomCommitsIT {
  @Override
  int commits() {
    return 500;
  }
}
