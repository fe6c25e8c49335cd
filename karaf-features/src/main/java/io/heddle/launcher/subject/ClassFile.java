package io.heddle.launcher.subject;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** A class file with its constant pool (Java Virtual Machine Specification, section 4.4). */
final class ClassFile {
  private static final int POOL_COUNT = 8;
  private static final byte TEXT = 1;
  private static final byte LONG = 5;
  private static final byte DOUBLE = 6;
  private static final byte CLASS = 7;
  private static final byte METHOD = 10;

  private final byte[] bytes;

  /** The position of each constant after its tag; 0 for unused indexes. */
  private final int[] constants;

  private final int poolEnd;

  ClassFile(byte[] bytes) {
    this.bytes = bytes;
    constants = new int[number(POOL_COUNT)];
    int position = POOL_COUNT + 2;
    int index = 1;
    while (index < constants.length) {
      byte tag = bytes[position++];
      constants[index] = position;
      position += length(tag, position);
      index += tag == LONG || tag == DOUBLE ? 2 : 1;
    }
    poolEnd = position;
  }

  /**
   * Returns this class with calls of static methods sent to the methods of the same name in another
   * class; empty if it has no such call.
   *
   * @param methods names such as {@code java/lang/Math.abs}
   */
  Optional<byte[]> redirect(Set<String> methods, Class<?> target) {
    int[] references =
        IntStream.of(constants)
            .filter(at -> at != 0 && bytes[at - 1] == METHOD)
            .filter(at -> methods.contains(name(number(at)) + "." + name(number(at + 2))))
            .toArray();
    if (references.length == 0) {
      return Optional.empty();
    }
    // The pool gets two more constants: the target's name, and the target.
    int added = constants.length;
    var name = target.getName().replace('.', '/').getBytes(StandardCharsets.UTF_8);
    var changed = ByteBuffer.allocate(bytes.length + name.length + 6);
    changed.put(bytes, 0, poolEnd);
    changed.put(TEXT).putShort((short) name.length).put(name);
    changed.put(CLASS).putShort((short) added);
    changed.put(bytes, poolEnd, bytes.length - poolEnd);
    changed.putShort(POOL_COUNT, (short) (added + 2));
    for (int reference : references) {
      changed.putShort(reference, (short) (added + 1));
    }
    return Optional.of(changed.array());
  }

  /** The name in a constant that is a class, or a name with a type. */
  private String name(int index) {
    int text = constants[number(constants[index])];
    return new String(bytes, text + 2, number(text), StandardCharsets.UTF_8);
  }

  private int length(byte tag, int position) {
    return switch (tag) {
      case TEXT -> 2 + number(position);
      case CLASS, 8, 16, 19, 20 -> 2;
      case 15 -> 3;
      case 3, 4, 9, METHOD, 11, 12, 17, 18 -> 4;
      case LONG, DOUBLE -> 8;
      default -> throw new ClassFormatError("unknown kind of constant: " + tag);
    };
  }

  private int number(int position) {
    return Short.toUnsignedInt(ByteBuffer.wrap(bytes).getShort(position));
  }
}
