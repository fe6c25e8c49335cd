package io.heddle.manual;

import static java.util.stream.Collectors.joining;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the calls that a seed cannot repeat, because they bypass the {@code Scheduler}. */
final class RealTime {

  /** Each matches {@code Class.method(Parameter,…)}, with simple names. */
  private static final Pattern CALLS =
      Pattern.compile(
          String.join(
              "|",
              // Clocks
              "System\\.(nanoTime|currentTimeMillis)\\(\\)",
              "(Instant|Local\\w+|\\w+DateTime|Timestamps)\\.now\\((ZoneId)?\\)",
              "(Clock|InstantSource)\\.system.*",
              "Date\\.<init>\\(\\)",
              "Stopwatch\\.create\\w+\\(\\)",
              "RateLimiter\\.create.*",
              "CacheBuilder\\.expireAfter.*",
              // Chance
              "ThreadLocalRandom\\.current\\(\\)",
              "(Splittable)?Random\\.<init>\\(\\)",
              "Math\\.random\\(\\)",
              "Collections\\.shuffle\\(List\\)",
              // Threads and timers
              "(Thread|Timer|ForkJoinPool|\\w*ThreadPoolExecutor|\\w+EventLoopGroup)\\.<init>.*",
              "Executors\\..*",
              "ForkJoinPool\\.commonPool\\(\\)",
              "\\w+\\.parallel(Stream)?\\(\\)",
              "BackgroundTasks\\.(thread|daemon|schedule|repeat)\\(.*",
              "CompletableFuture\\.(orTimeout|completeOnTimeout|delayedExecutor)\\(.*",
              "Complet(ableFuture|ionStage)\\.\\w+Async\\((?!.*Executor).*",
              // Waits
              "(Thread|TimeUnit)\\.(sleep|join|timedWait)\\(.*",
              "\\w+\\.wait\\((long)?\\)",
              "LockSupport\\.park.*",
              "\\w*(Future|FutureTask)\\.(get|join|await|sync)(Uninterruptibly)?\\(.*",
              "(CountDownLatch|Condition|CyclicBarrier)\\.await.*",
              "\\w+\\.awaitTermination\\(.*",
              "Semaphore\\.(acquire.*|tryAcquire\\(.*TimeUnit\\))",
              "\\w*Blocking(Queue|Deque)\\.(take.*|put.*|.*TimeUnit\\))"));

  private RealTime() {}

  /** Returns these calls by the name of their top-level class, without {@code io.heddle}. */
  static SortedMap<String, SortedSet<String>> calls(JavaClasses classes) {
    var found = new TreeMap<String, SortedSet<String>>();
    for (var type : classes) {
      var name = ExceptedClasses.name(type);
      Stream.concat(
              type.getCodeUnitCallsFromSelf().stream(),
              type.getCodeUnitReferencesFromSelf().stream())
          .map(RealTime::text)
          .filter(call -> CALLS.matcher(call).matches())
          .forEach(call -> found.computeIfAbsent(name, first -> new TreeSet<>()).add(call));
    }
    return found;
  }

  private static String text(JavaCodeUnitAccess<?> call) {
    var parameters =
        call.getTarget().getRawParameterTypes().stream()
            .map(JavaClass::getSimpleName)
            .collect(joining(","));
    return call.getTargetOwner().getSimpleName() + "." + call.getName() + "(" + parameters + ")";
  }
}
