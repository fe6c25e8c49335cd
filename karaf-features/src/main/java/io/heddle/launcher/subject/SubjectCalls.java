package io.heddle.launcher.subject;

import java.util.Set;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.hooks.weaving.WeavingHook;
import org.osgi.framework.hooks.weaving.WovenClass;

/**
 * Changes Karaf's classes as they are loaded, so that they get and set the console's user by {@link
 * ConsoleSubject}. Without this, no console session starts on Java 24 and later. It applies to all
 * versions of Java, so that they behave alike.
 *
 * <p>Karaf starts this class before the bundles, because the launcher's manifest names it. The
 * bundles see this package by {@code org.osgi.framework.bootdelegation}.
 */
public final class SubjectCalls implements BundleActivator, WeavingHook {
  private static final Set<String> REPLACED =
      Set.of(
          "javax/security/auth/Subject.getSubject",
          "org/apache/karaf/util/jaas/JaasHelper.doAs",
          "org/apache/karaf/util/jaas/JaasHelper.runAs");

  @Override
  public void start(BundleContext context) {
    context.registerService(WeavingHook.class, this, null);
  }

  @Override
  public void stop(BundleContext context) {
    // The hook stays until the container ends, because stopping bundles still load classes.
  }

  @Override
  public void weave(WovenClass loaded) {
    if (loaded.getClassName().startsWith("org.apache.karaf.")) {
      new ClassFile(loaded.getBytes())
          .redirect(REPLACED, ConsoleSubject.class)
          .ifPresent(loaded::setBytes);
    }
  }
}
