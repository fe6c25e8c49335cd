package io.heddle.kubernetes.api;

import io.fabric8.kubernetes.client.http.AsyncBody;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

/**
 * Passes on the JSON of a watch with all other characters than ASCII as escapes. fabric8's
 * WatchHTTPManager decodes each chunk by itself, and reads NUL characters after a chunk with
 * multi-byte characters. That ends the watch, and the informer lists all objects again.
 */
final class AsciiEvents implements AsyncBody.Consumer<List<ByteBuffer>> {
  private final AsyncBody.Consumer<List<ByteBuffer>> next;
  private final CharsetDecoder decoder =
      StandardCharsets.UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE);

  /** The beginning of a character that the next chunk completes. */
  private ByteBuffer rest = ByteBuffer.allocate(0);

  AsciiEvents(AsyncBody.Consumer<List<ByteBuffer>> next) {
    this.next = next;
  }

  @Override
  public void consume(List<ByteBuffer> chunks, AsyncBody body) throws Exception {
    int length = rest.remaining() + chunks.stream().mapToInt(ByteBuffer::remaining).sum();
    var bytes = ByteBuffer.allocate(length).put(rest);
    chunks.forEach(bytes::put);
    var text = CharBuffer.allocate(length);
    decoder.decode(bytes.flip(), text, false);
    rest = ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();

    var ascii = new StringBuilder(length);
    for (text.flip(); text.hasRemaining(); ) {
      char one = text.get();
      if (one < 0x80) {
        ascii.append(one);
      } else {
        ascii.append("\\u").append(HexFormat.of().toHexDigits(one));
      }
    }
    next.consume(List.of(StandardCharsets.US_ASCII.encode(ascii.toString())), body);
  }

  @Override
  public <U> U unwrap(Class<U> target) {
    return next.unwrap(target);
  }
}
