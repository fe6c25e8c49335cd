package io.heddle.northbound.client;

import com.google.protobuf.Any;
import com.google.protobuf.Message;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.MemberActivity;
import io.heddle.v1.Receipt;
import io.heddle.v1.Resource;
import io.heddle.v1.ResourceChange;
import io.heddle.v1.ResourceList;
import io.heddle.v1.ResourceResult;
import io.heddle.v1.Transaction;
import io.heddle.v1.api.Activity;
import io.heddle.v1.api.GetActivityRequest;
import io.heddle.v1.api.GetRequest;
import io.heddle.v1.api.GetStatusRequest;
import io.heddle.v1.api.ListProblemsRequest;
import io.heddle.v1.api.ListProblemsResponse;
import io.heddle.v1.api.ListRequest;
import io.heddle.v1.api.ListResponse;
import io.heddle.v1.api.NorthboundGrpc.NorthboundImplBase;
import io.heddle.v1.api.ProblemMessage;
import io.heddle.v1.api.ResourcesGrpc.ResourcesImplBase;
import io.heddle.v1.api.RowChange;
import io.heddle.v1.api.RowMessage;
import io.heddle.v1.api.SystemStatus;
import io.heddle.v1.api.WaitForRequest;
import io.heddle.v1.api.WaitForResponse;
import io.heddle.v1.api.WatchEvent;
import io.heddle.v1.api.WatchRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs the common commands against a server in the same process, so that Java can list the classes
 * that they need. {@code lib/heddlectl/archive} makes an archive of these classes.
 */
final class ClassListRun extends NorthboundImplBase {
  private static final String ROWS = "[{\"kind\": \"LogicalSwitch\", \"name\": \"blue\"}]";

  private static final RowMessage ROW =
      RowMessage.newBuilder()
          .setUuid("00000000-0000-4000-8000-000000000001")
          .setRow(Any.pack(LogicalSwitch.newBuilder().setName("blue").setTunnelKey(1).build()))
          .build();

  private static final List<List<String>> COMMANDS =
      List.of(
          List.of("help"),
          List.of("status"),
          List.of("list", "LogicalSwitch"),
          List.of("list", "LogicalSwitch", "--json"),
          List.of("get", "LogicalSwitch", "blue"),
          List.of("apply", "-"),
          List.of("network", "add", "blue", "10.0.0.0/24"),
          List.of("network", "list"),
          List.of("port", "add", "blue", "vm1"),
          List.of("port", "list"),
          List.of("problems"),
          List.of("top", "--once"),
          List.of("wait", "1"),
          List.of("delete", "LogicalSwitch", "blue"),
          List.of("watch", "--revisions", "1"));

  private ClassListRun() {}

  /** The only argument is a folder with test certificates for the controller "heddle". */
  public static void main(String... arguments) throws IOException {
    var folder = Path.of(arguments[0]);
    var certificate = folder.resolve("heddle.pem");
    var key = folder.resolve("heddle-key.pem");
    var plain = server().build().start();
    var encrypted =
        server().useTransportSecurity(certificate.toFile(), key.toFile()).build().start();
    run(List.of("--server", "127.0.0.1:" + plain.getPort()));
    // With several servers, the client checks their health.
    run(
        List.of(
            "--server=127.0.0.1:%1$d,127.0.0.1:%1$d".formatted(encrypted.getPort()),
            "--ca=" + folder.resolve("ca.pem"),
            "--certificate=" + certificate,
            "--key=" + key));
    System.exit(0);
  }

  private static NettyServerBuilder server() {
    return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .addService(new ClassListRun())
        .addService(new Resources());
  }

  private static void run(List<String> connection) {
    for (var command : COMMANDS) {
      System.setIn(new ByteArrayInputStream(ROWS.getBytes(StandardCharsets.UTF_8)));
      var words = new java.util.ArrayList<>(command);
      words.addAll(connection);
      var output = new StringWriter();
      var writer = new PrintWriter(output);
      if (Heddlectl.run(writer, writer, words.toArray(String[]::new)) != 0) {
        throw new IllegalStateException(command + " failed: " + output);
      }
    }
  }

  private static final class Resources extends ResourcesImplBase {
    @Override
    public void changeResources(ResourceChange request, StreamObserver<ResourceResult> to) {
      var result = ResourceResult.newBuilder().addAllResources(request.getResourcesList());
      answer(to, result.setReceipt(Receipt.newBuilder().setRevision(1)).build());
    }

    @Override
    public void listResources(Resource request, StreamObserver<ResourceList> to) {
      answer(to, ResourceList.newBuilder().addResources(request).build());
    }
  }

  private static <T extends Message> void answer(StreamObserver<T> to, T message) {
    to.onNext(message);
    to.onCompleted();
  }

  @Override
  public void getStatus(GetStatusRequest request, StreamObserver<SystemStatus> to) {
    answer(to, SystemStatus.newBuilder().setReady(true).setRevision(1).setMembers(1).build());
  }

  @Override
  public void getActivity(GetActivityRequest request, StreamObserver<Activity> to) {
    var member = MemberActivity.newBuilder().setMember("heddle").setRevision(1).setCompiled(1);
    member.addHostsBuilder().setName("hv1").setOpenflow("192.0.2.1:6653").setInstalled(1);
    member.addPortsBuilder().setPort("vm1").setHost("hv1").setReason("DNS").setPackets(1);
    answer(to, Activity.newBuilder().addMembers(member).build());
  }

  @Override
  public void list(ListRequest request, StreamObserver<ListResponse> to) {
    answer(to, ListResponse.newBuilder().addRows(ROW).build());
  }

  @Override
  public void get(GetRequest request, StreamObserver<RowMessage> to) {
    answer(to, ROW);
  }

  @Override
  public void commit(Transaction request, StreamObserver<Receipt> to) {
    answer(to, Receipt.newBuilder().setRevision(1).build());
  }

  @Override
  public void waitFor(WaitForRequest request, StreamObserver<WaitForResponse> to) {
    answer(to, WaitForResponse.getDefaultInstance());
  }

  @Override
  public void listProblems(ListProblemsRequest request, StreamObserver<ListProblemsResponse> to) {
    var problem = ProblemMessage.newBuilder().setKind("LogicalSwitch").setName("blue");
    answer(to, ListProblemsResponse.newBuilder().addProblems(problem).build());
  }

  @Override
  public void watch(WatchRequest request, StreamObserver<WatchEvent> to) {
    var change = RowChange.newBuilder().setKind("LogicalSwitch").setAfter(ROW);
    answer(to, WatchEvent.newBuilder().addChanges(change).setRevision(1).setComplete(true).build());
  }
}
