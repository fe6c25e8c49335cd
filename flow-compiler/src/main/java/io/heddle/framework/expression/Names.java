package io.heddle.framework.expression;

import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Resolves the names in an expression. */
public interface Names {
  /** For expressions without names. */
  Names NONE =
      new Names() {
        @Override
        public OptionalInt port(String name) {
          return OptionalInt.empty();
        }

        @Override
        public Optional<List<Member>> addressSet(String name) {
          return Optional.empty();
        }
      };

  /** Key of a logical port; empty if the port does not exist, so that no packet can match. */
  OptionalInt port(String name);

  /**
   * Members of an address set; empty if the set does not exist. Addresses of another kind than the
   * field that they are compared with match nothing.
   */
  Optional<List<Member>> addressSet(String name);

  /**
   * Whether {@link Product}s may refer to the address set by its name where possible ({@link
   * Product.Members}), so that they do not depend on its members. The set must exist.
   */
  default boolean open(String addressSet) {
    return false;
  }

  /**
   * The name of an open set with all values of this width that an address set lacks. Empty if
   * products list these values.
   */
  default Optional<String> outside(String addressSet, int width) {
    return Optional.empty();
  }

  /** Names of the ports in a port group; empty if the group does not exist. */
  default Optional<List<String>> portGroup(String name) {
    return Optional.empty();
  }

  /** Whether the chassis that the expression is converted for has a port. */
  default boolean resident(String port) {
    return false;
  }

  /** The packets for which the chassis counts as having a port, although it is not resident. */
  default List<Match> passing(String port) {
    return List.of();
  }

  /** Why packets never have a value in the field here; empty if they may have one. */
  default Optional<String> absent(Field field) {
    return Optional.empty();
  }
}
