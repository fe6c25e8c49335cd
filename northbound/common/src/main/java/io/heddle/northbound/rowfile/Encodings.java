package io.heddle.northbound.rowfile;

import java.lang.Character.UnicodeScript;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/**
 * Guesses the encoding of a text that is not UTF-8. The guess only appears in the error message:
 * the same bytes may be valid in several encodings, so Heddle does not convert them.
 */
final class Encodings {
  /** The common non-ASCII letters and symbols of Western European languages. */
  private static final String WESTERN =
      "äöüÄÖÜßéèêëàâçîïôùûÉÈÀÇñÑáíóúÁÍÓÚãõåÅøØæÆìòœ§°·–—’‘“”„«»…€";

  /** Bytes of a file that are examined for the guess. */
  private static final int SAMPLE = 64 << 10;

  /**
   * Matches sequences that do not occur in words of Latin script: many accented letters in a row,
   * accented letters without ASCII letters beside them, and symbols within words. They appear when
   * text is decoded with the wrong encoding, especially text with two bytes per character.
   */
  private static final Pattern NO_LATIN_WORD =
      Pattern.compile(
          "[\\p{L}&&[^a-zA-Z]]{4}"
              + "|(?<!\\p{L})(?![àÀóÓéÉèÈ]\\s)[\\p{L}&&[^a-zA-Z]]++(?![a-zA-Z])"
              + "|[\\p{Ll}&&[^a-z]][A-Z]"
              + "|\\p{L}[^\\p{L}\\x00-\\x7f’–]\\p{L}");

  /** Russian words are in lower case except for the first letter, or long and in upper case. */
  private static final Pattern NO_CYRILLIC_WORD =
      Pattern.compile("[а-я][А-Я]|[a-zA-Z][а-яА-Я]|[а-яА-Я][a-zA-Z]|(?<![А-Я])[А-Я]{2,6}(?![А-Я])");

  /**
   * Encodings by their iconv names, each with a test for the non-ASCII characters of its texts. The
   * first match is the guess.
   */
  private static final Map<String, IntPredicate> CANDIDATES = new LinkedHashMap<>();

  static {
    CANDIDATES.put("WINDOWS-1252", c -> WESTERN.indexOf(c) >= 0);
    CANDIDATES.put("CP850", c -> WESTERN.indexOf(c) >= 0);
    CANDIDATES.put("MACINTOSH", c -> WESTERN.indexOf(c) >= 0);
    CANDIDATES.put("WINDOWS-1251", c -> c >= 'А' && c <= 'я');
    CANDIDATES.put("WINDOWS-1250", c -> UnicodeScript.of(c) == UnicodeScript.LATIN);
  }

  /** Encodings with two bytes per character. Short texts may match several of them. */
  private static final List<String> EAST_ASIAN =
      List.of("GB18030", "SHIFT_JIS", "EUC-JP", "EUC-KR", "BIG5");

  /**
   * Encodings in which Japanese text also looks like words, because the second byte of a character
   * is often an ASCII letter.
   */
  private static final Set<String> LIKE_JAPANESE = Set.of("CP850", "MACINTOSH");

  private static final Pattern JAPANESE =
      Pattern.compile("[\\p{IsHiragana}\\p{IsKatakana}\\p{IsHan}ー]{2}|[a-zA-Z]\\p{IsHan}(?!\\w)");

  private Encodings() {}

  /**
   * An error message with the first byte that is not UTF-8 and, if there is a likely one, the
   * encoding.
   */
  static String notUtf8(byte[] bytes) {
    int at = firstFault(bytes);
    int line = 1;
    for (int i = 0; i < at; i++) {
      line += bytes[i] == '\n' ? 1 : 0;
    }
    int from = Math.max(0, at - SAMPLE / 2);
    var sample = Arrays.copyOfRange(bytes, from, Math.min(bytes.length, at + SAMPLE / 2));
    if (isMostlyUtf8(sample)) {
      return "is in UTF-8 except for the byte %02X in line %d; correct that byte"
          .formatted(bytes[at] & 0xff, line);
    }
    var guesses = guesses(sample);
    var advice =
        switch (guesses.size()) {
          case 0 -> "save it in UTF-8 or UTF-16";
          case 1 ->
              "it seems to be in %1$s: iconv -f %1$s -t UTF-8 converts it"
                  .formatted(guesses.get(0));
          default ->
              "it may be in " + String.join(" or ", guesses) + "; save it in UTF-8 or UTF-16";
        };
    return "is not in UTF-8 (line %d has the byte %02X); %s"
        .formatted(line, bytes[at] & 0xff, advice);
  }

  /** Texts in other encodings contain hardly any valid non-ASCII characters of UTF-8. */
  private static boolean isMostlyUtf8(byte[] sample) {
    var text = new String(sample, StandardCharsets.UTF_8);
    long wrong = text.chars().filter(c -> c == '\uFFFD').count();
    return text.chars().filter(c -> c >= 0x80 && c != '\uFFFD').count() > wrong;
  }

  private static List<String> guesses(byte[] sample) {
    boolean japanese =
        decode(sample, "SHIFT_JIS").filter(text -> JAPANESE.matcher(text).find()).isPresent();
    return CANDIDATES.keySet().stream()
        .filter(encoding -> !japanese || !LIKE_JAPANESE.contains(encoding))
        .filter(encoding -> fits(sample, encoding, CANDIDATES.get(encoding)))
        .findFirst()
        .map(List::of)
        .orElseGet(
            () ->
                EAST_ASIAN.stream()
                    .filter(encoding -> fits(sample, encoding, Encodings::isEastAsian))
                    .toList());
  }

  private static int firstFault(byte[] bytes) {
    var decoder = StandardCharsets.UTF_8.newDecoder();
    var in = ByteBuffer.wrap(bytes);
    var out = CharBuffer.allocate(SAMPLE);
    while (decoder.decode(in, out, true).isOverflow()) {
      out.clear();
    }
    return Math.min(in.position(), bytes.length - 1);
  }

  private static boolean fits(byte[] sample, String encoding, IntPredicate expected) {
    return decode(sample, encoding)
        .filter(text -> text.codePoints().filter(c -> c >= 0x80).allMatch(expected))
        .filter(text -> EAST_ASIAN.contains(encoding) || hasWords(text, encoding))
        .isPresent();
  }

  private static Optional<String> decode(byte[] sample, String encoding) {
    var charset = encoding.equals("MACINTOSH") ? "x-MacRoman" : encoding;
    if (!Charset.isSupported(charset)) {
      return Optional.empty();
    }
    try {
      var text = Charset.forName(charset).newDecoder().decode(ByteBuffer.wrap(sample));
      return Optional.of(text.toString());
    } catch (CharacterCodingException e) {
      return Optional.empty();
    }
  }

  private static boolean hasWords(String text, String encoding) {
    var never = encoding.equals("WINDOWS-1251") ? NO_CYRILLIC_WORD : NO_LATIN_WORD;
    return !never.matcher(text).find();
  }

  private static boolean isEastAsian(int c) {
    return switch (UnicodeScript.of(c)) {
      case HAN, HANGUL, HIRAGANA, KATAKANA -> true;
      // Chinese texts may contain Latin letters with tone marks.
      case LATIN -> c >= 0xff00 || "āáǎàēéěèīíǐìōóǒòūúǔùǖǘǚǜü".indexOf(c) >= 0;
      default -> (c >= 0x3000 && c < 0x3100) || c >= 0xff00;
    };
  }
}
