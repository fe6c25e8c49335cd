package io.heddle.northbound.unix;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;

/** A function of the C library that returns an integer. */
final class CFunction {
  private final String name;
  private final MethodHandle handle;

  @SuppressWarnings("restricted") // The launcher enables native access.
  CFunction(String name, MemoryLayout result, MemoryLayout... parameters) {
    var linker = Linker.nativeLinker();
    this.name = name;
    this.handle =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(result, parameters));
  }

  int call(Object... arguments) {
    try {
      return ((Number) handle.invokeWithArguments(arguments)).intValue();
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call " + name, e);
    }
  }
}
