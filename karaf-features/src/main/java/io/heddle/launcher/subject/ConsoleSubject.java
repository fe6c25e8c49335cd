package io.heddle.launcher.subject;

import java.security.AccessControlContext;
import java.security.PrivilegedAction;
import java.security.PrivilegedActionException;
import java.security.PrivilegedExceptionAction;
import javax.security.auth.Subject;

/**
 * The console's user on whose behalf a thread works, with the user's roles.
 *
 * <p>Karaf keeps the user in the thread's access control context, which Java 24 no longer has.
 * {@link SubjectCalls} sends Karaf's calls here, so each method has the name and the types of the
 * one that it replaces. {@code Subject.current} would not do: the threads that run a session's
 * commands must inherit the user.
 */
public final class ConsoleSubject {
  private static final ThreadLocal<Subject> CURRENT = new InheritableThreadLocal<>();

  private ConsoleSubject() {}

  /** Replaces {@code Subject.getSubject}. Returns null if the thread works for no user. */
  @SuppressWarnings("removal") // Karaf's calls have this argument.
  public static Subject getSubject(AccessControlContext ignored) {
    return CURRENT.get();
  }

  /** Replaces {@code JaasHelper.runAs}. */
  public static void runAs(Subject subject, Runnable action) {
    var before = enter(subject);
    try {
      action.run();
    } finally {
      CURRENT.set(before);
    }
  }

  /** Replaces {@code JaasHelper.doAs}. */
  @SuppressWarnings({"overloads", "FunctionalInterfaceClash"}) // Karaf has both methods.
  public static <T> T doAs(Subject subject, PrivilegedAction<T> action) {
    var before = enter(subject);
    try {
      return action.run();
    } finally {
      CURRENT.set(before);
    }
  }

  /**
   * Replaces {@code JaasHelper.doAs}.
   *
   * @throws PrivilegedActionException with the action's checked exception
   */
  @SuppressWarnings({"overloads", "FunctionalInterfaceClash"}) // Karaf has both methods.
  public static <T> T doAs(Subject subject, PrivilegedExceptionAction<T> action)
      throws PrivilegedActionException {
    var before = enter(subject);
    try {
      return action.run();
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new PrivilegedActionException(e);
    } finally {
      CURRENT.set(before);
    }
  }

  private static Subject enter(Subject subject) {
    var before = CURRENT.get();
    CURRENT.set(subject);
    return before;
  }
}
