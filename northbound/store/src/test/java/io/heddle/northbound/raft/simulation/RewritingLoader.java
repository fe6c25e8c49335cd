package io.heddle.northbound.raft.simulation;

import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.regex.Pattern;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.jar.asm.commons.ClassRemapper;
import net.bytebuddy.jar.asm.commons.SimpleRemapper;

/**
 * Loads Atomix, the store and its tests a second time, so that they run in a {@link
 * SimulatedCluster}. Atomix takes no clock, threads or file system from outside. So this replaces
 * its calls of them, and the store's calls of the file system, by those of {@link Redirects} and
 * its neighbours. All other code stays as it is.
 */
final class RewritingLoader extends ClassLoader {
  static final RewritingLoader INSTANCE = new RewritingLoader();

  private static final String STORE = "io/heddle/northbound/raft/";
  private static final String SEED = "io/heddle/northbound/recovery/StoreSeed";
  private static final String HERE = STORE + "simulation/";
  private static final String REDIRECTS = HERE + "Redirects";

  /** A method that the replacement lacks fails when it is called, so no write escapes. */
  private static final Map<String, String> TYPES =
      Map.of(
          "java/nio/file/Files", HERE + "SimulatedFiles",
          "java/nio/file/FileStore", HERE + "Disk",
          "java/io/RandomAccessFile", HERE + "SimulatedFile",
          "java/io/FileDescriptor", HERE + "SimulatedFile",
          "io/atomix/utils/concurrent/SingleThreadContext", HERE + "SimulatedThread");

  private static final Pattern CALLS =
      Pattern.compile(
          "java/lang/System.currentTimeMillis|java/time/Instant.now|java/util/Random.nextInt"
              + "|java/util/Objects.hash|org/slf4j/LoggerFactory.getLogger|java/nio/channels/FileChannel.open"
              + "|io/heddle/model/state/RevisionJump.from"
              + "|java/io/File.(?!<init>|toPath|getName).*");

  /** The library's size of an append request and of a piece of a snapshot. */
  private static final Integer MESSAGE_BYTES = 32 << 10;

  private RewritingLoader() {
    super(RewritingLoader.class.getClassLoader());
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    var path = name.replace('.', '/');
    if (!path.startsWith("io/atomix/") && !path.startsWith(STORE) && !path.equals(SEED)) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      var loaded = findLoadedClass(name);
      return loaded == null ? define(name, path) : loaded;
    }
  }

  private Class<?> define(String name, String path) throws ClassNotFoundException {
    try (var in = getParent().getResourceAsStream(path + ".class")) {
      if (in == null) {
        throw new ClassNotFoundException(name);
      }
      var bytes = path.startsWith(HERE) ? in.readAllBytes() : rewrite(path, in.readAllBytes());
      return defineClass(name, bytes, 0, bytes.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }

  private static byte[] rewrite(String path, byte[] bytes) {
    var writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    var type = path.substring(path.lastIndexOf('/') + 1);
    var calls =
        new ClassVisitor(Opcodes.ASM9, writer) {
          @Override
          public MethodVisitor visitMethod(
              int access, String name, String descriptor, String signature, String[] exceptions) {
            return new Calls(
                super.visitMethod(access, name, descriptor, signature, exceptions),
                type + "." + name,
                descriptor);
          }
        };
    new ClassReader(bytes)
        .accept(new ClassRemapper(calls, new SimpleRemapper(Opcodes.ASM9, TYPES)), 0);
    return writer.toByteArray();
  }

  private static final class Calls extends MethodVisitor {
    private final String method;
    private final Type type;

    Calls(MethodVisitor next, String method, String descriptor) {
      super(Opcodes.ASM9, next);
      this.method = method;
      this.type = Type.getMethodType(descriptor);
    }

    /** Lets the method of a {@link Repair} return early while that repair is undone. */
    @Override
    public void visitCode() {
      super.visitCode();
      if (Arrays.stream(Repair.values()).noneMatch(repair -> repair.isIn(method))) {
        return;
      }
      var repaired = new Label();
      super.visitLdcInsn(method);
      redirect("isUndone", "(Ljava/lang/String;)Z");
      super.visitJumpInsn(Opcodes.IFEQ, repaired);
      var result = type.getReturnType();
      if (result.getSort() == Type.BOOLEAN) {
        super.visitInsn(Opcodes.ICONST_0);
      } else if (result.getSort() == Type.OBJECT && type.getArgumentTypes().length == 0) {
        super.visitInsn(Opcodes.ACONST_NULL);
      } else if (result.getSort() == Type.OBJECT) {
        super.visitVarInsn(Opcodes.ALOAD, 1);
        redirect("unrepaired", "(Ljava/lang/Object;)Ljava/lang/Object;");
        super.visitTypeInsn(Opcodes.CHECKCAST, result.getInternalName());
      }
      super.visitInsn(result.getOpcode(Opcodes.IRETURN));
      super.visitLabel(repaired);
      super.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
      super.visitInsn(Opcodes.NOP);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String descriptor, boolean ofInterface) {
      if (CALLS.matcher(owner + "." + name).matches()) {
        redirect(
            name,
            opcode == Opcodes.INVOKESTATIC
                ? descriptor
                : "(L" + owner + ";" + descriptor.substring(1));
      } else {
        super.visitMethodInsn(opcode, owner, name, descriptor, ofInterface);
      }
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
      if (opcode == Opcodes.GETSTATIC
          && owner.endsWith("/RaftServiceManager")
          && descriptor.endsWith("/Duration;")) {
        redirect("snapshotPause", "()" + descriptor);
      } else {
        super.visitFieldInsn(opcode, owner, name, descriptor);
      }
    }

    @Override
    public void visitLdcInsn(Object value) {
      if (method.startsWith("AbstractAppender.") && value.equals(MESSAGE_BYTES)) {
        redirect("messageBytes", "()I");
      } else {
        super.visitLdcInsn(value);
      }
    }

    @Override
    public void visitInsn(int opcode) {
      if (opcode == Opcodes.RETURN && method.equals("DurableRaftContext.<init>")) {
        super.visitVarInsn(Opcodes.ALOAD, 0);
        redirect("created", "(Lio/atomix/protocols/raft/impl/RaftContext;)V");
      }
      super.visitInsn(opcode);
    }

    private void redirect(String name, String descriptor) {
      super.visitMethodInsn(Opcodes.INVOKESTATIC, REDIRECTS, name, descriptor, false);
    }
  }
}
