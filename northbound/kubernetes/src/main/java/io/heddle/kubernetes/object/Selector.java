package io.heddle.kubernetes.object;

import com.google.common.base.CharMatcher;
import io.heddle.model.net.Quoted;
import io.heddle.runtime.Recent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A label selector in a normal form, so that selectors with the same requirements are equal.
 *
 * @param requirements sorted; none select everything
 */
public record Selector(List<Requirement> requirements) {
  public static final Selector ALL = new Selector(List.of());

  /** Begins the label for each tenant network of a namespace. No user can write such a label. */
  static final String NETWORK = "#";

  /** The characters of labels. Others could make the texts of two selectors equal. */
  private static final CharMatcher LABEL =
      CharMatcher.inRange('a', 'z')
          .or(CharMatcher.inRange('A', 'Z'))
          .or(CharMatcher.inRange('0', '9'))
          .or(CharMatcher.anyOf("._-/"));

  private static final Recent<Selector> RECENT = new Recent<>();

  private static final Comparator<Requirement> ORDER =
      Comparator.comparing(Requirement::key).thenComparing(Requirement::toString);

  /**
   * A condition on one label.
   *
   * @param wanted false if the condition is negated
   * @param values sorted; none if any value counts
   */
  public record Requirement(String key, boolean wanted, List<String> values) {
    boolean holds(Map<String, String> labels) {
      var value = labels.get(key);
      return wanted == (value != null && (values.isEmpty() || values.contains(value)));
    }

    @Override
    public String toString() {
      if (values.isEmpty()) {
        return wanted ? key : "!" + key;
      }
      return values.size() == 1
          ? key + (wanted ? "=" : "!=") + values.get(0)
          : key + (wanted ? " in (" : " notin (") + String.join(",", values) + ")";
    }
  }

  /** Returns the selector of one namespace. */
  static Selector namespace(String name) {
    return RECENT.shared(
        new Selector(List.of(new Requirement(Namespace.NAME, true, List.of(name)))));
  }

  /** Reads a selector. It reports invalid requirements and leaves them out, so it selects more. */
  static Selector read(Fields selector, Consumer<String> faults) {
    var all = new TreeSet<>(ORDER);
    selector
        .at("matchLabels")
        .map()
        .forEach((key, value) -> all.add(new Requirement(key, true, List.of(value))));
    for (var expression : selector.at("matchExpressions").list()) {
      var key = expression.at("key").text();
      var operator = expression.at("operator").text();
      var values = List.copyOf(new TreeSet<>(expression.at("values").texts()));
      var operators = values.isEmpty() ? List.of("Exists", "DoesNotExist") : List.of("In", "NotIn");
      if (operators.contains(operator)) {
        all.add(new Requirement(key, operator.equals(operators.get(0)), values));
      } else {
        faults.accept(
            "the operator %s for the label %s must be %s"
                .formatted(Quoted.of(operator), Quoted.of(key), String.join(" or ", operators)));
      }
    }
    var valid = new ArrayList<Requirement>();
    for (var one : all) {
      if (!one.key.isEmpty()
          && LABEL.matchesAllOf(one.key)
          && one.values.stream().allMatch(LABEL::matchesAllOf)) {
        valid.add(one);
      } else {
        faults.accept(Quoted.of(one.toString()) + " names no valid label");
      }
    }
    return RECENT.shared(new Selector(List.copyOf(valid)));
  }

  /** Narrows a selector of namespaces to a tenant network; the empty name is the pod network. */
  Selector within(String network) {
    var label = new Requirement(NETWORK + network, true, List.of(""));
    return network.isEmpty()
        ? this
        : new Selector(Stream.concat(Stream.of(label), requirements.stream()).toList());
  }

  /** Returns the network of {@link #within}. */
  public String network() {
    var key = requirements.isEmpty() ? "" : requirements.get(0).key;
    return key.startsWith(NETWORK) ? key.substring(NETWORK.length()) : "";
  }

  public boolean matches(Map<String, String> labels) {
    for (var requirement : requirements) {
      if (!requirement.holds(labels)) {
        return false;
      }
    }
    return true;
  }

  /** Returns a requirement that lists values, for indexes; a namespace's name is the best one. */
  public Optional<Requirement> anchor() {
    return requirements.stream()
        .filter(requirement -> requirement.wanted && !requirement.values.isEmpty())
        .min(Comparator.comparing(requirement -> !requirement.key.equals(Namespace.NAME)));
  }

  /** Returns the selector in kubectl's notation. */
  @Override
  public String toString() {
    return requirements.stream().map(Requirement::toString).collect(Collectors.joining(","));
  }
}
