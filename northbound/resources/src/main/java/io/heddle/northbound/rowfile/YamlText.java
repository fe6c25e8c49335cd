package io.heddle.northbound.rowfile;

import io.heddle.northbound.rowfile.FileValue.Mapping;
import io.heddle.northbound.rowfile.FileValue.Scalar;
import io.heddle.northbound.rowfile.FileValue.Sequence;
import io.heddle.northbound.rowfile.FileValue.Style;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlVersionException;

/**
 * Reads YAML 1.2 without assigning types to plain scalars: {@code 1.10} and {@code no} stay text
 * until their field is known.
 */
final class YamlText {
  private static final LoadSettings SETTINGS =
      LoadSettings.builder().setCodePointLimit(RowFile.LENGTH).build();
  private static final String TAGS = "tag:yaml.org,2002:";

  /** Supported tags. They have no effect on the type, which depends on the field. */
  private static final Set<String> KNOWN_TAGS =
      Set.of("", "!", "str", "int", "float", "bool", "null", "seq", "map", "timestamp");

  private static final Set<String> TEXT_TAGS = Set.of("!", "str");

  /** Text in typographic quotation marks, which YAML treats as part of the text. */
  private static final Pattern TYPOGRAPHIC = Pattern.compile("(?s)[“”„‟«»＂].*|[‘’‚][^‘’‚]*[‘’]");

  /** Maximum length of an invalid text in a message. */
  private static final int SHOWN = 60;

  /** The parser's message about a quotation mark without a second one. */
  private static final String UNCLOSED = "found unexpected end of stream";

  /** Common errors of the parser, and what to do about them. */
  private static final Map<Pattern, String> REMEDIES = new LinkedHashMap<>();

  static {
    remedy("found character '\\\\t\\(TAB\\)'.*", "replace the tab with spaces");
    remedy(
        "found character '(.+?)' that cannot start any token.*",
        "put the text that begins with $1 in quotation marks");
    remedy(
        "mapping values are not allowed here.*",
        "a colon is not allowed here; check the indentation, or put a text with a colon in"
            + " quotation marks");
    remedy(
        "expected (?:<block end>|'<document start>'), but found.*",
        "this does not belong to the text before it; check the indentation and quotation marks");
    remedy(
        "expected ',' or '[}\\]]', but got.*",
        "a comma or a bracket is missing, or a text with a colon needs quotation marks");
    remedy(
        "sequence entries are not allowed here.*",
        "put a text that begins with a dash in quotation marks, or begin the list in a new line");
    remedy(UNCLOSED + ".*", "the quotation mark is not closed");
    remedy(
        "found unknown escape character (.+?)\\(\\d+\\).*",
        "replace the \\\\ before $1 with \\\\\\\\");
  }

  private YamlText() {}

  private static void remedy(String regex, String words) {
    REMEDIES.put(Pattern.compile(regex), words);
  }

  static void read(String text, ValueBuilder into) throws SyntaxException {
    try {
      Event before = null;
      for (var event : new Parse(SETTINGS).parseString(BlankLines.withoutTabs(text))) {
        if (event instanceof ScalarEvent scalar) {
          EmptyValues.check(scalar, before);
        }
        report(event, into);
        before = event;
      }
    } catch (MarkedYamlEngineException e) {
      // A missing quotation mark is noticed only at the end of the file.
      var mark =
          e.getProblem().startsWith(UNCLOSED)
              ? e.getContextMark().or(e::getProblemMark)
              : e.getProblemMark().or(e::getContextMark);
      throw new SyntaxException(mark.map(m -> m.getLine() + 1).orElse(1), inWords(e));
    } catch (ReaderException e) {
      int before =
          text.offsetByCodePoints(
              0, Math.min(e.getPosition(), text.codePointCount(0, text.length())));
      throw new SyntaxException(
          1 + (int) text.chars().limit(before).filter(c -> c == '\n').count(),
          "the character U+%04X is not allowed".formatted(e.getCodePoint()));
    } catch (YamlVersionException e) {
      throw new SyntaxException(
          1, "YAML " + e.getSpecVersion().getMajor() + " is unknown; remove the line with %YAML");
    } catch (YamlEngineException e) {
      throw new SyntaxException(1, String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
    }
  }

  private static void report(Event event, ValueBuilder into) throws SyntaxException {
    int line = line(event);
    switch (event.getEventId()) {
      case MappingStart -> begin(new Mapping(line), (CollectionStartEvent) event, into);
      case SequenceStart -> begin(new Sequence(line), (CollectionStartEvent) event, into);
      case MappingEnd, SequenceEnd -> into.end();
      case Scalar -> scalar((ScalarEvent) event, line, into);
      case Alias -> into.alias(anchor((AliasEvent) event).orElseThrow(), line);
      default -> {
        // The boundaries of documents have no effect.
      }
    }
  }

  static int line(Event event) {
    return event.getStartMark().map(mark -> mark.getLine() + 1).orElse(1);
  }

  private static Optional<String> anchor(NodeEvent event) {
    return event.getAnchor().map(Anchor::getValue);
  }

  private static void begin(FileValue collection, CollectionStartEvent event, ValueBuilder into)
      throws SyntaxException {
    tag(event.getTag(), collection.line());
    into.begin(collection, anchor(event));
  }

  /** The tag, or "" if there is none. */
  private static String tag(Optional<String> written, int line) throws SyntaxException {
    var tag = written.map(t -> t.startsWith(TAGS) ? t.substring(TAGS.length()) : t).orElse("");
    if (!KNOWN_TAGS.contains(tag)) {
      throw new SyntaxException(line, "the tag " + tag + " is not supported");
    }
    return tag;
  }

  private static void scalar(ScalarEvent event, int line, ValueBuilder into)
      throws SyntaxException {
    boolean typed = event.isPlain() && !TEXT_TAGS.contains(tag(event.getTag(), line));
    if (event.isPlain() && TYPOGRAPHIC.matcher(event.getValue()).matches()) {
      throw new SyntaxException.InAnyFormat(
          line,
          shorter(event.getValue())
              + " has typographic quotation marks, as word processors write; use \"");
    }
    var style = typed ? Style.PLAIN : Style.QUOTED;
    into.scalar(
        new Scalar(
            event.getValue(), typed && event.getValue().isEmpty() ? Style.ABSENT : style, line),
        anchor(event));
  }

  static String shorter(String text) {
    var line = text.lines().findFirst().orElse("");
    return line.length() > SHOWN ? line.substring(0, SHOWN) + "…" : line;
  }

  private static String inWords(MarkedYamlEngineException fault) {
    var problem = fault.getProblem().lines().findFirst().orElse("");
    for (var remedy : REMEDIES.entrySet()) {
      var known = remedy.getKey().matcher(problem);
      if (known.matches()) {
        return known.replaceFirst(remedy.getValue());
      }
    }
    return fault.getContext() == null
        ? problem
        : problem + " (" + fault.getContext().lines().findFirst().orElse("") + ")";
  }
}
