package io.heddle.framework.expression;

import com.google.common.base.CharMatcher;
import io.heddle.framework.expression.internal.MatchLanguageLexer;
import io.heddle.framework.expression.internal.MatchLanguageParser;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.antlr.v4.runtime.BaseErrorListener;
import org.antlr.v4.runtime.CharStreams;
import org.antlr.v4.runtime.CommonTokenStream;
import org.antlr.v4.runtime.ParserRuleContext;
import org.antlr.v4.runtime.RecognitionException;
import org.antlr.v4.runtime.Recognizer;
import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.misc.Interval;
import org.antlr.v4.runtime.misc.ParseCancellationException;

/** Parses text within fixed limits. */
final class Syntax {
  private static final CharMatcher OPENING = CharMatcher.is('(');

  private Syntax() {}

  static MatchLanguageParser.ExpressionContext tree(String text) throws BadExpression {
    if (text.length() > Expression.LENGTH) {
      throw new BadExpression(
          text.length()
              + " characters exceed the limit of "
              + Expression.LENGTH
              + "; split the rule");
    }
    var lexer = new MatchLanguageLexer(CharStreams.fromString(text));
    lexer.removeErrorListeners();
    var tokens = new CommonTokenStream(lexer);
    if (OPENING.countIn(text) > Expression.NESTING) {
      checkNesting(tokens);
    }
    var parser = new MatchLanguageParser(tokens);
    parser.removeErrorListeners();
    parser.addErrorListener(new FirstFault(text));
    try {
      return parser.match().expression();
    } catch (ParseCancellationException e) {
      if (e.getCause() instanceof BadExpression bad) {
        throw bad;
      }
      throw e;
    }
  }

  /** Limits nesting, because the parser is recursive and could exhaust the stack. */
  private static void checkNesting(CommonTokenStream tokens) throws BadExpression {
    tokens.fill();
    int depth = 0;
    for (var token : tokens.getTokens()) {
      if (token.getText().equals("(") && ++depth > Expression.NESTING) {
        throw new BadExpression(
            token.getStartIndex(),
            "(",
            "more than " + Expression.NESTING + " nested parentheses; remove some");
      }
      if (token.getText().equals(")")) {
        depth--;
      }
    }
  }

  /** The source text of a node, including spaces. */
  static String text(ParserRuleContext tree) {
    var range = Interval.of(tree.getStart().getStartIndex(), tree.getStop().getStopIndex());
    return tree.getStart().getInputStream().getText(range);
  }

  /** Stops at the first syntax error. */
  private static final class FirstFault extends BaseErrorListener {
    private static final String END = "the end";

    private static final String ODD_NAME =
        "names after $ and @ have only letters, digits, _ and .; use another name";

    /** A name with one more character. */
    private static final Pattern BEGUN = Pattern.compile("[$@]([A-Za-z_.][A-Za-z0-9_.]*.)?$");

    private final String text;

    FirstFault(String text) {
      this.text = text;
    }

    @Override
    public void syntaxError(
        Recognizer<?, ?> recognizer,
        Object symbol,
        int line,
        int column,
        String message,
        RecognitionException e) {
      var token = (Token) symbol;
      boolean end = token.getType() == Token.EOF;
      int at = end ? text.codePointCount(0, text.length()) : token.getStartIndex();
      var why =
          remedy(token.getText())
              .or(() -> isInName(token, at) ? Optional.of(ODD_NAME) : Optional.empty())
              .orElseGet(() -> "expecting " + expected((MatchLanguageParser) recognizer));
      throw new ParseCancellationException(new BadExpression(at, end ? "" : token.getText(), why));
    }

    /** Whether it is a character that the name of a set or group cannot have, as in $my-set. */
    private boolean isInName(Token token, int at) {
      return token.getType() == MatchLanguageParser.Strange
          && BEGUN
              .matcher(text.substring(0, text.offsetByCodePoints(0, at)) + token.getText())
              .find();
    }

    /** What to do about a character that is often mistyped, or copied from a formatted text. */
    private static Optional<String> remedy(String token) {
      if (token.equals("=")) {
        return Optional.of("use == to compare");
      }
      int letter = token.codePointAt(0);
      if ("'‘’‚“”„«»".indexOf(letter) >= 0) {
        return Optional.of("put names in \"");
      }
      if (letter > ' ' && Character.isSpaceChar(letter)) {
        return Optional.of("replace the special space (U+%04X) with a space".formatted(letter));
      }
      return Character.getType(letter) == Character.FORMAT
          ? Optional.of("delete the invisible character U+%04X".formatted(letter))
          : Optional.empty();
    }

    private static String expected(MatchLanguageParser parser) {
      var names =
          parser.getExpectedTokens().toList().stream()
              .map(t -> name(parser, t))
              .distinct()
              .toList();
      var remedy =
          names.equals(List.of(END))
              ? "remove the rest"
              : names.size() == 1 ? "write it there" : "write one of them there";
      return String.join(", ", names) + "; " + remedy;
    }

    private static String name(MatchLanguageParser parser, int type) {
      return switch (type) {
        case Token.EOF -> END;
        case MatchLanguageParser.Name -> "a field";
        case MatchLanguageParser.Text -> "\"NAME\"";
        case MatchLanguageParser.AddressSet -> "$SET";
        case MatchLanguageParser.PortGroup -> "@GROUP";
        case MatchLanguageParser.Decimal,
            MatchLanguageParser.Hexadecimal,
            MatchLanguageParser.Mac,
            MatchLanguageParser.Ipv4,
            MatchLanguageParser.Ipv6 ->
            "a number or address";
        default -> parser.getVocabulary().getLiteralName(type).replace("'", "");
      };
    }
  }
}
