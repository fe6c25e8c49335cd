package io.heddle.it.bench;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.heddle.v1.Division;
import io.heddle.v1.Receipt;
import io.heddle.v1.Transaction;
import io.heddle.v1.api.ClusterGrpc;
import io.heddle.v1.api.GetMembersRequest;
import io.heddle.v1.api.GetStatusRequest;
import io.heddle.v1.api.ListRequest;
import io.heddle.v1.api.LostConnections;
import io.heddle.v1.api.MemberStatus;
import io.heddle.v1.api.NorthboundGrpc;
import io.heddle.v1.api.Stage;
import io.heddle.v1.api.WaitForRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * A client that knows all members. If one does not answer, it asks the next until one does, and
 * pauses only after a full round.
 */
public final class MembersClient implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration PAUSE = Duration.ofMillis(20);

  private final List<ManagedChannel> channels;
  private int current;

  public MembersClient(List<Integer> ports) {
    this(ports, InsecureChannelCredentials.create());
  }

  public MembersClient(List<Integer> ports, ChannelCredentials credentials) {
    channels =
        ports.stream()
            .<ManagedChannel>map(
                port ->
                    Grpc.newChannelBuilderForAddress("127.0.0.1", port, credentials)
                        .intercept(new LostConnections())
                        .build())
            .toList();
  }

  private <T> T ask(Function<ManagedChannel, T> question) {
    long end = System.nanoTime() + PATIENCE.toNanos();
    for (int asked = 1; ; asked++) {
      try {
        return question.apply(channels.get(current));
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() != Code.UNAVAILABLE || System.nanoTime() > end) {
          throw e;
        }
        current = (current + 1) % channels.size();
        if (asked % channels.size() == 0) {
          LockSupport.parkNanos(PAUSE.toNanos());
        }
      }
    }
  }

  private static NorthboundGrpc.NorthboundBlockingStub api(ManagedChannel channel) {
    return NorthboundGrpc.newBlockingStub(channel)
        .withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  /** Commits exactly once, however often the request has to be sent. */
  Receipt commit(Transaction transaction) {
    var once = transaction.toBuilder().setRequestId(UUID.randomUUID().toString()).build();
    return ask(channel -> api(channel).commit(once));
  }

  /** Waits until every connected chassis has confirmed the revision. */
  void awaitInstalled(long revision) {
    var request =
        WaitForRequest.newBuilder().setRevision(revision).setStage(Stage.INSTALLED).build();
    ask(channel -> api(channel).waitFor(request));
  }

  /** Waits until the member that it asks has compiled the newest revision. */
  void awaitCompiled() {
    ask(
        channel -> {
          var status = api(channel).getStatus(GetStatusRequest.getDefaultInstance());
          return api(channel)
              .waitFor(
                  WaitForRequest.newBuilder()
                      .setRevision(status.getRevision())
                      .setStage(Stage.COMPILED)
                      .build());
        });
  }

  /** Number of chassis that are connected to their owners; 0 if a member is down. */
  public long connected() {
    try {
      return channels.stream()
          .map(channel -> api(channel).getStatus(GetStatusRequest.getDefaultInstance()))
          .flatMap(status -> status.getChassisList().stream())
          .filter(chassis -> chassis.getConnected())
          .map(chassis -> chassis.getName())
          .distinct()
          .count();
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Code.UNAVAILABLE) {
        throw e;
      }
      return 0;
    }
  }

  public List<MemberStatus> members() {
    return ask(channel ->
            ClusterGrpc.newBlockingStub(channel)
                .withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .getMembers(GetMembersRequest.getDefaultInstance()))
        .getMembersList();
  }

  /** Each member's share of the chassis, by name. */
  public Map<String, Integer> shares() {
    return division().getSharesMap();
  }

  Division division() {
    return rows(Division.class).stream().findFirst().orElse(Division.getDefaultInstance());
  }

  /** All rows of a kind. */
  public <T extends Message> List<T> rows(Class<T> type) {
    var request = ListRequest.newBuilder().setKind(type.getSimpleName());
    var rows = new ArrayList<T>();
    try {
      do {
        var page = ask(channel -> api(channel).list(request.build()));
        for (var row : page.getRowsList()) {
          rows.add(row.getRow().unpack(type));
        }
        request.setPageToken(page.getNextPageToken());
      } while (!request.getPageToken().isEmpty());
      return rows;
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }
}
