package io.heddle.northbound.http;

import com.google.protobuf.ByteString;

/** Answers requests that may have a body, at any later time. */
public interface HttpService {
  /** The value of {@link #bodyBytes} that lets a call be answered without its body. */
  int NO_BODY = 0;

  /** Returns the largest body of a call. Runs on the I/O thread. */
  default int bodyBytes(HttpCall call) {
    return NO_BODY;
  }

  /** Runs on a worker thread. */
  void answer(HttpCall call, ByteString body, HttpExchange exchange);

  /** Returns a service that passes the paths with this prefix to the other one. */
  default HttpService with(String prefix, HttpService other) {
    var rest = this;
    return new HttpService() {
      @Override
      public int bodyBytes(HttpCall call) {
        return of(call).bodyBytes(call);
      }

      @Override
      public void answer(HttpCall call, ByteString body, HttpExchange exchange) {
        of(call).answer(call, body, exchange);
      }

      private HttpService of(HttpCall call) {
        return call.uri().getPath().startsWith(prefix) ? other : rest;
      }
    };
  }
}
