package io.heddle.northbound.http;

import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.Map;

/** An HTTP response. The server adds its length and date. */
public record HttpReply(int status, Map<String, String> headers, ByteString body) {
  public static HttpReply of(int status, String type, ByteString body) {
    return new HttpReply(status, Map.of("Content-Type", type), body);
  }

  public static HttpReply text(int status, String text) {
    return of(status, "text/plain; charset=utf-8", ByteString.copyFromUtf8(text));
  }

  /** Returns the response with further headers. */
  public HttpReply with(Map<String, String> more) {
    var all = new LinkedHashMap<>(headers);
    all.putAll(more);
    return new HttpReply(status, all, body);
  }
}
