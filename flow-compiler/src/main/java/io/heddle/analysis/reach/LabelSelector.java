package io.heddle.analysis.reach;

import com.google.common.base.Splitter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A selector of labels in the notation of kubectl, such as "app=web,tier notin (db,cache)". */
record LabelSelector(List<Requirement> requirements) implements Predicate<Map<String, String>> {
  private static final String WORD = "[\\w./-]";
  private static final Pattern REQUIREMENT =
      Pattern.compile(
          "\\s*(?:!\\s*(?<absent>%1$s+)|(?<key>%1$s+)(?:\\s*(?<sign>==?|!=)\\s*(?<value>%1$s*)|\\s+(?<set>in|notin)\\s*\\((?<values>[\\w.,\\s-]+)\\))?)\\s*(?:,(?!$)|$)"
              .formatted(WORD));

  /**
   * @param wanted false if the requirement is negated
   * @param values none if any value counts
   */
  record Requirement(String key, boolean wanted, List<String> values) {}

  /** Empty if the text is not valid. An empty text selects everything. */
  static Optional<LabelSelector> parse(String text) {
    var requirements = new ArrayList<Requirement>();
    var found = REQUIREMENT.matcher(text);
    for (int at = 0; at < text.length(); at = found.end()) {
      if (!found.region(at, text.length()).lookingAt()) {
        return Optional.empty();
      } else if (found.group("absent") != null) {
        requirements.add(new Requirement(found.group("absent"), false, List.of()));
      } else if (found.group("set") != null) {
        var values = Splitter.on(',').trimResults().splitToList(found.group("values"));
        requirements.add(
            new Requirement(found.group("key"), found.group("set").equals("in"), values));
      } else {
        var values = Stream.ofNullable(found.group("value")).toList();
        requirements.add(
            new Requirement(found.group("key"), !"!=".equals(found.group("sign")), values));
      }
    }
    return Optional.of(new LabelSelector(requirements));
  }

  @Override
  public boolean test(Map<String, String> labels) {
    return requirements.stream()
        .allMatch(
            one ->
                one.wanted()
                    == (labels.containsKey(one.key())
                        && (one.values().isEmpty()
                            || one.values().contains(labels.get(one.key())))));
  }
}
