package io.heddle.model.observation;

import io.heddle.v1.ConnectionQuery;
import io.heddle.v1.ConnectionReport;
import java.util.concurrent.CompletableFuture;

/** Reads the connections that all members have observed. */
@FunctionalInterface
public interface ConnectionReader {
  /** A reader without members. */
  ConnectionReader NOTHING =
      query -> CompletableFuture.completedFuture(ConnectionReport.getDefaultInstance());

  /**
   * @throws IllegalArgumentException if the query is invalid; the message is for users
   */
  CompletableFuture<ConnectionReport> read(ConnectionQuery query);

  /** Returns all sums, without the limit of a report. */
  default CompletableFuture<Traffic> traffic() {
    return CompletableFuture.completedFuture(Traffic.NONE);
  }
}
