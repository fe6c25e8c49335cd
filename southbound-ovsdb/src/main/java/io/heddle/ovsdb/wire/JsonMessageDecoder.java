package io.heddle.ovsdb.wire;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.io.IOException;
import java.util.List;

/**
 * Splits a stream of JSON objects without separators (RFC 7047 section 4) into messages. Reads each
 * byte once, however the stream is split, and parses only complete objects. All limits are checked
 * before memory or time is spent on the excess.
 */
final class JsonMessageDecoder extends ByteToMessageDecoder {
  /** Maximum nesting of objects and arrays. The deepest OVSDB message has about ten levels. */
  static final int MAX_DEPTH = 100;

  /** Maximum digits of a number; parsing takes time quadratic in the length. */
  static final int MAX_NUMBER_LENGTH = 64;

  // INTERN_FIELD_NAMES is off because rows are keyed by UUID, so few field names repeat.
  // Canonicalizing stays on: without it Jackson reads through a Reader, which accepts invalid
  // UTF-8.
  private static final ObjectMapper JSON =
      new ObjectMapper(
          JsonFactory.builder().disable(JsonFactory.Feature.INTERN_FIELD_NAMES).build());

  private final int maxMessageBytes;

  /** The next bytes to scan. Reading single bytes from the buffer takes several times as long. */
  private final byte[] window = new byte[512];

  /** Bytes of the current message that were read. */
  private int scanned;

  private int depth;
  private int numberLength;
  private boolean inString;
  private boolean escaped;

  /** Zeros read so far of a numeric escape that has only zeros; otherwise -1. */
  private int zeros = -1;

  private boolean broken;

  JsonMessageDecoder(int maxMessageBytes) {
    this.maxMessageBytes = maxMessageBytes;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (broken) {
      in.skipBytes(in.readableBytes());
      return;
    }
    try {
      skipSpace(in);
      while (scanned < in.readableBytes()) {
        int length = Math.min(window.length, in.readableBytes() - scanned);
        in.getBytes(in.readerIndex() + scanned, window, 0, length);
        for (int i = 0; i < length; i++) {
          scan(window[i]);
          scanned++;
          if (depth == 0) {
            out.add(parse(in));
            return;
          }
          if (scanned >= maxMessageBytes) {
            throw new MalformedMessageException("a message exceeds " + maxMessageBytes + " bytes");
          }
        }
      }
    } catch (MalformedMessageException e) {
      broken = true;
      in.skipBytes(in.readableBytes());
      throw e;
    }
  }

  private void skipSpace(ByteBuf in) {
    while (scanned == 0 && in.isReadable() && isSpace(in.getByte(in.readerIndex()))) {
      in.skipBytes(1);
    }
  }

  private static boolean isSpace(byte b) {
    return b == ' ' || b == '\n' || b == '\r' || b == '\t';
  }

  private void scan(byte b) {
    if (inString) {
      scanString(b);
      return;
    }
    if (scanned == 0 && b != '{') {
      throw new MalformedMessageException("a message does not begin with {");
    }
    numberLength = b >= '0' && b <= '9' ? numberLength + 1 : 0;
    switch (b) {
      case '"' -> inString = true;
      case '{', '[' -> depth++;
      case '}', ']' -> depth--;
      default -> {
        if (b >= 0 && b < ' ' && !isSpace(b)) {
          throw new MalformedMessageException("a control character stands outside of a string");
        }
      }
    }
    if (depth > MAX_DEPTH) {
      throw new MalformedMessageException("a message is nested deeper than " + MAX_DEPTH);
    }
    if (numberLength > MAX_NUMBER_LENGTH) {
      throw new MalformedMessageException(
          "a number is longer than " + MAX_NUMBER_LENGTH + " digits");
    }
  }

  /**
   * An escape covers one character, which may be a backslash. U+0000 is refused: ovsdb-server never
   * has it in a string, and later stages cannot handle it.
   */
  private void scanString(byte b) {
    if (zeros >= 0) {
      zeros = b == '0' ? zeros + 1 : -1;
      if (zeros == 4) {
        throw new MalformedMessageException("U+0000 stands in a string");
      }
    }
    if (escaped) {
      escaped = false;
      zeros = b == 'u' ? 0 : -1;
    } else if (b == '\\') {
      escaped = true;
    } else if (b == '"') {
      inString = false;
    }
  }

  private Object parse(ByteBuf in) {
    var bytes = ByteBufUtil.getBytes(in, in.readerIndex(), scanned);
    in.skipBytes(scanned);
    scanned = 0;
    numberLength = 0;
    try {
      return JSON.readTree(bytes);
    } catch (IOException e) {
      throw new MalformedMessageException("a message is not JSON", e);
    }
  }
}
