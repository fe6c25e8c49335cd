package io.heddle.model.problem;

import java.util.regex.Pattern;

/**
 * The two parts of a problem's message. The remedy is the clause that begins with an imperative,
 * together with the imperative clauses that follow it.
 *
 * @param fault what is wrong, and what happens until it is repaired
 * @param remedy what to do; empty if the message does not say it
 */
public record Advice(String fault, String remedy) {
  private static final String IMPERATIVE =
      "(?:add|admit|allow|assign|change|check|choose|clear|compare|connect|correct|create|decrease"
          + "|delete|divide|enable|finish|free|give|increase|install|invite|leave|let|list|lower"
          + "|make|mirror|move|name|put|raise|remove|rename|renew|repeat|replace|report|restart"
          + "|restore|run|see|set|shorten|split|start|stop|update|upgrade|use|write)\\b";

  /** Up to the next clause, or to the list of rows that {@link SharedCauses} appends. */
  private static final String REST = ".*?(?=; (?!(?:or |then )?" + IMPERATIVE + ")| \\(also \\d|$)";

  private static final Pattern CLAUSE =
      Pattern.compile(";(?: so)? (" + IMPERATIVE + REST + ")", Pattern.DOTALL);

  /** Only if there is no such clause, because a noun such as "name" may follow these marks too. */
  private static final Pattern PHRASE =
      Pattern.compile(".*([:,](?: so)? (" + IMPERATIVE + REST + "))", Pattern.DOTALL);

  static Advice of(String message) {
    var clause = CLAUSE.matcher(message);
    if (clause.find()) {
      return new Advice(without(message, clause.start(), clause.end()), clause.group(1));
    }
    var phrase = PHRASE.matcher(message);
    return phrase.lookingAt()
        ? new Advice(without(message, phrase.start(1), phrase.end(1)), phrase.group(2))
        : new Advice(message, "");
  }

  private static String without(String text, int start, int end) {
    return text.substring(0, start) + text.substring(end);
  }
}
