package io.heddle.northbound.client.console;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.heddle.v1.api.GetMembersResponse;
import io.heddle.v1.api.GetRequest;
import io.heddle.v1.api.ListCommitsRequest;
import io.heddle.v1.api.ListRequest;
import io.heddle.v1.api.MemberStatus;
import java.io.PrintWriter;

/**
 * Lets a member without a majority show its own rows, with a warning. A backup of these rows still
 * needs {@code --stale-ok}.
 */
final class StaleReads implements ClientInterceptor {
  private final PrintWriter err;
  private boolean alone;
  private boolean warned;

  StaleReads(PrintWriter err) {
    this.err = err;
  }

  void unlessMajority(GetMembersResponse cluster) {
    var voters = cluster.getMembersList().stream().filter(MemberStatus::getVotes).toList();
    long live = voters.stream().filter(MemberStatus::getLive).count();
    alone = voters.size() > 1 && live * 2 <= voters.size();
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      // The result has the class of the request.
      @SuppressWarnings("unchecked")
      @Override
      public void sendMessage(Q request) {
        super.sendMessage(alone ? (Q) stale(request) : request);
      }
    };
  }

  private Object stale(Object request) {
    var sent =
        switch (request) {
          case GetRequest get -> get.toBuilder().setStaleOk(true).build();
          case ListRequest list -> list.toBuilder().setStaleOk(true).build();
          case ListCommitsRequest audit -> audit.toBuilder().setStaleOk(true).build();
          default -> request;
        };
    if (!warned && !sent.equals(request)) {
      warned = true;
      err.println("heddle-console: this member has no majority, so its rows may be outdated");
    }
    return sent;
  }
}
