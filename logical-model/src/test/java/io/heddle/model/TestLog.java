package io.heddle.model;

import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Prints a line for each class that ends, and each failure at once. {@code it/tools/test} shows the
 * lines with the {@link #MARK}, and keeps the other output in a file.
 */
final class TestLog implements TestExecutionListener {
  private static final String MARK = "[test] ";
  private static final int MESSAGE_LINES = 20;
  private static final int LINE_LENGTH = 400;
  private static final int FRAMES = 4;

  /** The CPU time is that of the thread which runs a class, without its helpers and children. */
  private record Times(double elapsed, double cpu) {
    static Times now() {
      long cpu = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
      return new Times(System.nanoTime() / 1e9, cpu / 1e9);
    }
  }

  private final Map<TestIdentifier, Times> started = new ConcurrentHashMap<>();
  private TestPlan plan;

  static void print(String text) {
    var marked = new StringBuilder();
    text.lines()
        .map(line -> line.substring(0, Math.min(line.length(), LINE_LENGTH)))
        .forEach(line -> marked.append(MARK).append(line).append('\n'));
    // The output of a test may have left a line open.
    System.out.print("\n" + marked);
  }

  @Override
  public void testPlanExecutionStarted(TestPlan testPlan) {
    plan = testPlan;
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    if (test.getSource().orElse(null) instanceof ClassSource) {
      started.put(test, Times.now());
    }
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (result.getStatus() == TestExecutionResult.Status.FAILED) {
      var failure = result.getThrowable().orElseGet(AssertionError::new);
      print("FAILED " + name(test) + "\n" + excerpt(failure));
      failure.printStackTrace(System.out);
    }
    var start = started.remove(test);
    if (start != null) {
      var end = Times.now();
      print(
          "%6.1f s, own thread %5.1f s  %s"
              .formatted(end.elapsed() - start.elapsed(), end.cpu() - start.cpu(), name(test)));
    }
  }

  private String name(TestIdentifier test) {
    return plan.getParent(test)
            .filter(parent -> parent.getParentId().isPresent())
            .map(parent -> name(parent) + " > ")
            .orElse("")
        + test.getDisplayName();
  }

  private static String excerpt(Throwable failure) {
    var frames =
        Stream.of(failure.getStackTrace())
            .filter(frame -> frame.getClassName().startsWith("io.heddle."))
            .limit(FRAMES)
            .map(frame -> "  at " + frame);
    var lines = Stream.concat(failure.toString().lines().limit(MESSAGE_LINES), frames);
    return String.join("\n", lines.toList()).indent(4);
  }
}
