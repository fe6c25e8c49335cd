package io.heddle.northbound.raft.simulation;

import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.protocol.ConfigureRequest;
import io.atomix.protocols.raft.roles.InactiveRole;
import io.heddle.model.state.RevisionJump;
import java.io.File;
import java.io.FileFilter;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import org.slf4j.Logger;
import org.slf4j.helpers.MessageFormatter;

/** The calls that the {@link RewritingLoader} puts in place of those with the same names. */
public final class Redirects {
  private static final Logger LOGGER =
      (Logger)
          Proxy.newProxyInstance(
              Logger.class.getClassLoader(),
              new Class<?>[] {Logger.class},
              (proxy, method, arguments) -> log(method.getName(), arguments));

  private Redirects() {}

  public static long currentTimeMillis() {
    return now().toEpochMilli();
  }

  public static Instant now() {
    return MemberProcess.current().scheduler.clock().instant();
  }

  public static int nextInt(Random unseeded, int bound) {
    return MemberProcess.current().scheduler.random().nextInt(bound);
  }

  /** The hash code of a class differs from run to run, and with it the order of members in sets. */
  public static int hash(Object... values) {
    int hash = 1;
    for (var value : values) {
      hash = 31 * hash + (value instanceof Class ? 0 : Objects.hashCode(value));
    }
    return hash;
  }

  public static Duration snapshotPause() {
    return SimulatedCluster.current().snapshotPause;
  }

  public static int messageBytes() {
    return SimulatedCluster.current().messageBytes;
  }

  public static void created(RaftContext raft) {
    MemberProcess.current().created(raft);
  }

  public static boolean isUndone(String method) {
    return SimulatedCluster.current().undone.filter(repair -> repair.isIn(method)).isPresent();
  }

  private static boolean isUndone(Repair repair) {
    return SimulatedCluster.current().undone.equals(Optional.of(repair));
  }

  public static long from(long recovered, Instant now) {
    return isUndone(Repair.REVISION_JUMP) ? recovered : RevisionJump.from(recovered, now);
  }

  /** Leaves a message to the library. */
  public static Object unrepaired(Object message) {
    return message instanceof ConfigureRequest request
        ? new InactiveRole(MemberProcess.current().raft()).onConfigure(request)
        : message;
  }

  public static FileChannel open(Path path, OpenOption... options) throws IOException {
    return new SimulatedChannel(
        Disk.current().open(path, Arrays.asList(options).contains(StandardOpenOption.CREATE)));
  }

  public static boolean mkdirs(File folder) {
    return Disk.current().createFolder(folder.toPath());
  }

  public static boolean isDirectory(File folder) {
    return exists(folder);
  }

  public static boolean exists(File file) {
    return Disk.current().exists(file.toPath());
  }

  public static boolean createNewFile(File file) throws IOException {
    boolean absent = !exists(file);
    Disk.current().open(file.toPath(), true);
    return absent;
  }

  public static File[] listFiles(File folder, FileFilter onlyFiles) {
    return Disk.current().list(folder.toPath()).stream().map(Path::toFile).toArray(File[]::new);
  }

  public static long getUsableSpace(File folder) {
    return Disk.current().getUsableSpace();
  }

  public static long getTotalSpace(File folder) {
    return Disk.BYTES;
  }

  public static Logger getLogger(Class<?> type) {
    return LOGGER;
  }

  private static Object log(String level, Object[] arguments) {
    if (level.equals("info") || level.equals("warn") || level.equals("error")) {
      var values =
          arguments.length == 2 && arguments[1] instanceof Object[] many
              ? many
              : Arrays.copyOfRange(arguments, 1, arguments.length);
      var line = MessageFormatter.arrayFormat(String.valueOf(arguments[0]), values);
      if (level.equals("error")) {
        MemberProcess.current().error(line.getMessage(), line.getThrowable());
      } else {
        MemberProcess.current().tell(line.getMessage());
      }
    }
    return !level.equals("isTraceEnabled") && !level.equals("isDebugEnabled");
  }
}
