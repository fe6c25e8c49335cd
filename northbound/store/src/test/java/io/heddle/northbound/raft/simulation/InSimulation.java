package io.heddle.northbound.raft.simulation;

import java.lang.reflect.Method;
import java.util.Arrays;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.platform.commons.support.ReflectionSupport;

/** Runs each test on a new instance of its class from the {@link RewritingLoader}. */
final class InSimulation implements InvocationInterceptor {
  @Override
  public void interceptTestMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context)
      throws Throwable {
    invocation.skip();
    invoke(call.getTargetClass(), call.getExecutable().getName(), call.getArguments().toArray());
  }

  @Override
  public void interceptTestTemplateMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context)
      throws Throwable {
    interceptTestMethod(invocation, call, context);
  }

  static void invoke(Class<?> type, String name, Object... arguments) throws Throwable {
    var twin = RewritingLoader.INSTANCE.loadClass(type.getName());
    var method =
        Arrays.stream(twin.getDeclaredMethods())
            .filter(one -> one.getName().equals(name))
            .findFirst()
            .orElseThrow();
    for (int i = 0; i < arguments.length; i++) {
      if (arguments[i] instanceof Enum<?> constant) {
        arguments[i] =
            Arrays.stream(method.getParameterTypes()[i].getEnumConstants())
                .filter(one -> one.toString().equals(constant.name()))
                .findFirst()
                .orElseThrow();
      }
    }
    ReflectionSupport.invokeMethod(method, ReflectionSupport.newInstance(twin), arguments);
  }
}
