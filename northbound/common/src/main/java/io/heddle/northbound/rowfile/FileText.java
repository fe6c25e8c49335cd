package io.heddle.northbound.rowfile;

import io.heddle.northbound.rowfile.RowFile.MalformedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** The text of a file in UTF-8, UTF-16 or UTF-32, with or without a byte order mark. */
public final class FileText {
  private static final String MARK = "\uFEFF";

  /** The first bytes of common binary files. */
  private static final Map<String, String> BINARY = new LinkedHashMap<>();

  static {
    BINARY.put("HEDL\0", "a backup; \"heddlectl restore\" reads it");
    BINARY.put("PK\3\4", "a ZIP archive or a workbook, not text");
    BINARY.put("\u001f\u008b", "compressed; unpack it with gunzip");
    BINARY.put("BZh", "compressed; unpack it with bunzip2");
    BINARY.put("\u00fd7zXZ", "compressed; unpack it with unxz");
    BINARY.put("(\u00b5/\u00fd", "compressed; unpack it with unzstd");
    BINARY.put("\u00d0\u00cf\u0011\u00e0", "a document or a workbook, not text");
    BINARY.put("\u0089PNG", "an image, not text");
    BINARY.put("%PDF", "a PDF document, not text");
    BINARY.put("SQLite format 3", "a database of SQLite, not text");
    BINARY.put("\u007fELF", "a program, not text");
  }

  private FileText() {}

  static String read(Path path) throws MalformedException {
    if (path.toString().isEmpty()) {
      throw new MalformedException("the name of the file is empty");
    }
    try {
      if (Files.isDirectory(path)) {
        throw new MalformedException(path + ": is a directory");
      }
      if (Files.size(path) > RowFile.LENGTH) {
        throw tooLong(path.toString());
      }
      try (var in = Files.newInputStream(path)) {
        return read(path.toString(), in);
      }
    } catch (IOException e) {
      throw new MalformedException("cannot read " + path + ": " + UnusableFile.why(e));
    }
  }

  /**
   * @param called the file's name in messages
   */
  static String read(String called, InputStream in) throws MalformedException, IOException {
    var bytes = in.readNBytes(RowFile.LENGTH + 1);
    if (bytes.length > RowFile.LENGTH) {
      throw tooLong(called);
    }
    return decode(called, bytes);
  }

  private static MalformedException tooLong(String called) {
    return new MalformedException(
        called + ": is longer than " + (RowFile.LENGTH >> 20) + " MiB (RowFile.LENGTH)");
  }

  /**
   * Decodes the contents of a file.
   *
   * @param called the file's name in messages
   */
  public static String decode(String called, byte[] bytes) throws MalformedException {
    var start = new String(bytes, 0, Math.min(bytes.length, 16), StandardCharsets.ISO_8859_1);
    for (var binary : BINARY.entrySet()) {
      if (start.startsWith(binary.getKey())) {
        throw new MalformedException(called + ": is " + binary.getValue());
      }
    }
    var charset = unicode(bytes);
    try {
      var text = charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      // Concatenated files may have a byte order mark at the start of each part.
      var unmarked = text.startsWith(MARK) ? text.substring(1).replace("\n" + MARK, "\n") : text;
      // Some programs for the Macintosh end lines with a carriage return alone.
      return unmarked.indexOf('\n') < 0 ? unmarked.replace('\r', '\n') : unmarked;
    } catch (CharacterCodingException e) {
      throw new MalformedException(
          called
              + (charset.equals(StandardCharsets.UTF_8)
                  ? ": " + Encodings.notUtf8(bytes)
                  : ": seems to be in " + charset.name() + ", but is not valid"));
    }
  }

  /**
   * The encoding according to the byte order mark. Without one, the position of zero bytes shows
   * the encoding, because JSON and YAML begin with an ASCII character (YAML 1.2, section 5.2).
   */
  private static Charset unicode(byte[] bytes) {
    int first = 0;
    for (int i = 0; i < 4; i++) {
      first = first << 8 | (i < bytes.length ? bytes[i] & 0xff : 0xff);
    }
    if (first == 0xfeff || ((first & 0xffff_ff00) == 0 && first != 0)) {
      return Charset.forName("UTF-32BE");
    }
    if (first == 0xfffe_0000 || ((first & 0x00ff_ffff) == 0 && first != 0)) {
      return Charset.forName("UTF-32LE");
    }
    if (first >>> 16 == 0xfeff || (first >>> 24 == 0 && first >>> 16 != 0)) {
      return StandardCharsets.UTF_16BE;
    }
    if (first >>> 16 == 0xfffe || ((first >>> 16 & 0xff) == 0 && first >>> 16 != 0)) {
      return StandardCharsets.UTF_16LE;
    }
    return StandardCharsets.UTF_8;
  }
}
