package io.heddle.northbound.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.heddle.v1.api.NorthboundGrpc;
import java.util.concurrent.Executor;

/**
 * Chooses the threads that answer calls. Commits run on the connection's I/O thread, because they
 * only pass the transaction to the store. For a small commit, switching threads would double the
 * time spent here.
 */
final class CallThreads implements ServerCallExecutorSupplier {
  /** Larger commits take too long to check on an I/O thread, which serves several connections. */
  static final int SMALL_COMMIT_BYTES = 1 << 16;

  private static final String COMMIT = NorthboundGrpc.getCommitMethod().getFullMethodName();

  private final Executor threads;

  CallThreads(Executor threads) {
    this.threads = threads;
  }

  @Override
  public <Q, A> Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
    return call.getMethodDescriptor().getFullMethodName().equals(COMMIT) ? Runnable::run : threads;
  }

  /** Returns the current thread for the check of a small commit, and otherwise a worker thread. */
  Executor forCommit(int bytes) {
    return bytes <= SMALL_COMMIT_BYTES ? Runnable::run : threads;
  }
}
