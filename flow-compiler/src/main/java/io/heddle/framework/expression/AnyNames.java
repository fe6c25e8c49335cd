package io.heddle.framework.expression;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Names for expressions whose rows need not exist yet. Each stands for as little as possible, so an
 * expression that takes too many matches with them always does.
 */
final class AnyNames implements Names {
  @Override
  public OptionalInt port(String name) {
    return OptionalInt.of(1);
  }

  @Override
  public Optional<List<Member>> addressSet(String name) {
    return Optional.of(List.of());
  }

  @Override
  public boolean open(String addressSet) {
    return true;
  }

  @Override
  public Optional<List<String>> portGroup(String name) {
    return Optional.of(List.of(name));
  }

  @Override
  public boolean resident(String port) {
    return true;
  }
}
