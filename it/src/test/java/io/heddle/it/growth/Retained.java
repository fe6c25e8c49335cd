package io.heddle.it.growth;

import com.google.common.collect.Sets;
import com.google.protobuf.Message;
import io.heddle.model.schema.Kind;
import io.heddle.model.state.Snapshot;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Counts the memory that an object keeps as the references that lead from it, which unlike the
 * heap's size does not depend on collections or other tests. Rows and their schema do not count.
 */
final class Retained {
  /** An object takes about as much memory as so many references. */
  private static final int OBJECT = 6;

  private static final int BYTES = 4;

  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
              .flatMap(one -> Arrays.stream(one.getDeclaredFields()))
              .filter(field -> !Modifier.isStatic(field.getModifiers()))
              .filter(field -> !field.getType().isPrimitive() && field.trySetAccessible())
              .toList();
        }
      };

  private final Set<Object> seen = Sets.newIdentityHashSet();
  private final ArrayDeque<Object> pending = new ArrayDeque<>();
  private long references;

  private Retained() {}

  /** Returns approximate bytes. */
  static long by(Object... roots) {
    var all = new Retained();
    all.reach(roots);
    while (!all.pending.isEmpty()) {
      all.visit(all.pending.pop());
    }
    return BYTES * all.references;
  }

  private void reach(Object target) {
    references++;
    if (target != null && !isShared(target) && seen.add(target)) {
      references += OBJECT;
      pending.push(target);
    }
  }

  private static boolean isShared(Object target) {
    return target instanceof Snapshot
        || target instanceof Message
        || target instanceof Kind
        || target instanceof Enum
        || target instanceof Class;
  }

  /** The fields of Java's own classes are closed, so their methods show what they contain. */
  private void visit(Object object) {
    if (object instanceof Object[] array) {
      Arrays.asList(array).forEach(this::reach);
    } else if (object.getClass().isArray()) {
      references += Array.getLength(object);
    } else if (!object.getClass().getModule().isNamed()) {
      FIELDS.get(object.getClass()).forEach(field -> reach(value(field, object)));
    } else if (object instanceof Map<?, ?> map) {
      references += (long) OBJECT * map.size();
      map.forEach(
          (key, value) -> {
            reach(key);
            reach(value);
          });
    } else if (object instanceof Collection<?> all) {
      all.forEach(this::reach);
    } else if (object instanceof Optional<?> optional) {
      optional.ifPresent(this::reach);
    }
  }

  private static Object value(Field field, Object of) {
    try {
      return field.get(of);
    } catch (IllegalAccessException e) {
      throw new AssertionError(e);
    }
  }
}
