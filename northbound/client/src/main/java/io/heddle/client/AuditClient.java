package io.heddle.client;

import io.heddle.runtime.Timings;
import io.heddle.v1.api.AuditGrpc;
import io.heddle.v1.api.ListCommitsRequest;
import io.heddle.v1.api.ListCommitsResponse;

/** The calls of the service {@code heddle.v1.Audit}; a part of {@link HeddleClient}. */
public final class AuditClient {
  private final Servers servers;

  AuditClient(Servers servers) {
    this.servers = servers;
  }

  /** Lists commits and who made them. */
  public ListCommitsResponse commits(ListCommitsRequest request) {
    return servers.ask(
        channel ->
            AuditGrpc.newBlockingStub(channel)
                .withDeadlineAfter(Timings.CALL)
                .listCommits(request));
  }
}
