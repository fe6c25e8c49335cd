package io.heddle.model.problem;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * All current problems. Each source (a compiler, one chassis' connection) replaces its own list.
 *
 * <p>In a cluster, each member finds the problems of the rows by itself, but those of a host only
 * at the member that controls it. Members exchange the latter.
 */
public final class Problems {
  /**
   * Maximum number of problems per source, which also limits the memory that a hostile host can
   * use.
   */
  public static final int PER_SOURCE = 1_000;

  /** Maximum number of problems that a member sends to the others: the most severe ones. */
  public static final int PER_MEMBER = 5_000;

  /** Problems that only this member can find, by source. */
  private final Map<String, List<Problem>> own = new ConcurrentHashMap<>();

  /** Problems that each member finds, by source. */
  private final Map<String, CommonProblems> common = new ConcurrentHashMap<>();

  /** Problems that other members have sent, by member. */
  private final Map<String, List<Problem>> others = new ConcurrentHashMap<>();

  private final AtomicLong changes = new AtomicLong();
  private volatile Runnable changed = () -> {};

  /** Replaces the problems of a source that only this member has. */
  public void replace(String source, List<Problem> problems) {
    var limited = problems.stream().limit(PER_SOURCE).toList();
    var before = limited.isEmpty() ? own.remove(source) : own.put(source, limited);
    if (!limited.equals(before == null ? List.of() : before)) {
      changes.incrementAndGet();
      changed.run();
    }
  }

  /** Replaces the problems of a source that finds the same on each member. */
  public void replaceCommon(String source, List<Problem> problems) {
    common.put(source, new CommonProblems(problems));
  }

  /** Changes the problems of such a source, at a cost that does not depend on its others. */
  public void changeCommon(String source, List<Problem> removed, List<Problem> added) {
    common.computeIfAbsent(source, first -> new CommonProblems(List.of())).change(removed, added);
  }

  /** Replaces the problems that another member has sent. */
  public void replaceOthers(String member, List<Problem> problems) {
    others.put(member, List.copyOf(problems));
  }

  /** Removes the problems of all other members but these. */
  public void retainOthers(Collection<String> members) {
    others.keySet().retainAll(members);
  }

  /** Returns what the other members need to know, in {@link Problem#ORDER}. */
  public List<Problem> own() {
    return sorted(own.values().stream()).limit(PER_MEMBER).toList();
  }

  /** Sets the only listener for changes of {@link #own}. It must not block. */
  public void onChange(Runnable listener) {
    changed = listener;
  }

  /** Returns a number that grows when {@link #own} changes. */
  public long changes() {
    return changes.get();
  }

  /** Returns all problems, in {@link Problem#ORDER}. A problem that many rows have appears once. */
  public List<Problem> list() {
    return list(CommonProblems::merged);
  }

  /** Returns all problems like {@link #list}, but one for each affected row. */
  public List<Problem> byRow() {
    return list(CommonProblems::byRow);
  }

  /** Returns the problems of one subject that all members find, however many others there are. */
  public List<Problem> common(String kind, String name) {
    return sorted(common.values().stream().map(source -> source.about(kind, name))).toList();
  }

  private List<Problem> list(Function<CommonProblems, List<Problem>> form) {
    return sorted(lists(source -> true, form)).toList();
  }

  private Stream<List<Problem>> lists(
      Predicate<String> sources, Function<CommonProblems, List<Problem>> form) {
    return Stream.of(of(sources, own), of(sources, common).map(form), others.values().stream())
        .flatMap(lists -> lists);
  }

  private static <V> Stream<V> of(Predicate<String> sources, Map<String, V> bySource) {
    return bySource.entrySet().stream()
        .filter(entry -> sources.test(entry.getKey()))
        .map(Map.Entry::getValue);
  }

  private static Stream<Problem> sorted(Stream<List<Problem>> lists) {
    return lists.flatMap(List::stream).distinct().sorted(Problem.ORDER);
  }

  /** Returns the problems of all sources but one, unordered. */
  Stream<Problem> without(String source) {
    return lists(other -> !other.equals(source), CommonProblems::byRow).flatMap(List::stream);
  }
}
