package io.heddle.model.replay;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.heddle.v1.Widening;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * How the log entries of one format version differ from today's. The state machine asks this value,
 * and knows no version itself. There is one instance for each version.
 */
public final class ReplayRules {
  /** The rules of the newest format version. */
  public static final ReplayRules NONE = new ReplayRules(Integer.MAX_VALUE);

  /** The version of a log before its first raise. The logs of all releases begin with it. */
  public static final int FIRST_VERSION = 1;

  /** The rules with the schemas of {@link OldRule#OVN_23_03}. */
  public static final ReplayRules OVN_23_03 = new ReplayRules(5);

  private static final Map<Integer, ReplayRules> BY_VERSION = new ConcurrentHashMap<>();

  private final int version;
  private final Map<FieldDescriptor, List<Widening>> later = new ConcurrentHashMap<>();

  private ReplayRules(int version) {
    this.version = version;
  }

  /** Returns the rules of a format version before the newest. */
  public static ReplayRules of(int formatVersion) {
    return BY_VERSION.computeIfAbsent(formatVersion, ReplayRules::new);
  }

  public boolean has(OldRule rule) {
    return rule.holdsIn(version);
  }

  public boolean isNewest() {
    return version == Integer.MAX_VALUE;
  }

  /** Returns whether this kind of row exists. */
  public boolean knows(Descriptor kind) {
    return isNewest() || Additions.since(kind) <= version;
  }

  /** Returns whether this field of a row exists, provided that its kind does. */
  public boolean knows(FieldDescriptor field) {
    return isNewest() || Additions.since(field) <= version;
  }

  /** Returns the values that only later versions allow in a field, the oldest first. */
  public List<Widening> later(FieldDescriptor field) {
    return isNewest()
        ? List.of()
        : later.computeIfAbsent(
            field, f -> Additions.widenings(f).filter(w -> w.getSince() > version).toList());
  }
}
