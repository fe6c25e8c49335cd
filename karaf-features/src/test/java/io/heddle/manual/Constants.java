package io.heddle.manual;

import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.ParenthesizedTree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * Evaluates Java expressions over the product's constants, such as {@code Floods.PORTS - 1}. A
 * constant is named by its file without the package, so a class can move. The values come from the
 * sources, because the classes of heddlectl and of some libraries are not on the tests' class path.
 */
final class Constants {
  private static final Pattern DECLARATION = Pattern.compile("(int|long|Duration) [A-Z_0-9]+ =");
  private static final Pattern LIMIT_COMMENT =
      Pattern.compile("\\s*(Limit|Size limit|Time limit|Maximum|The maximum|The most)");
  private static final Pattern LIMIT_NAME = Pattern.compile("MOST|MAX");

  private final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
  private final JavaFileManager files = compiler.getStandardFileManager(null, null, null);
  private final List<Constant> constants = new ArrayList<>();
  private final Map<String, Object> further;

  /**
   * @param further values that are not constants, by name
   */
  Constants(Map<String, Object> further) throws IOException {
    this.further = further;
    var sources = new ArrayList<JavaFileObject>();
    for (var source : Sources.all()) {
      var text = Files.readString(source.file());
      if (DECLARATION.matcher(text).find()) {
        sources.add(source(source.simpleName(), text));
      }
    }
    var task = task(sources);
    var trees = Trees.instance(task);
    for (var unit : task.parse()) {
      collect(unit, trees);
    }
  }

  /** The value of an expression: a {@code Long} or a {@code Duration}. */
  Object evaluate(String expression) {
    var source = source("Page", "class Page { long value = " + expression + "; }");
    try {
      var type = (ClassTree) task(List.of(source)).parse().iterator().next().getTypeDecls().get(0);
      return value(((VariableTree) type.getMembers().get(0)).getInitializer(), "Page");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Names of the constants that look like limits: all in a class {@code …Limits}, and others by the
   * first word of their name or comment.
   */
  Set<String> limits() {
    var limits = new TreeSet<String>();
    constants.stream().filter(Constant::isLimit).forEach(limit -> limits.add(limit.fullName()));
    return limits;
  }

  private record Constant(String file, String name, String comment, ExpressionTree value) {
    String fullName() {
      return file + "." + name;
    }

    boolean isLimit() {
      return file.endsWith("Limits")
          || LIMIT_NAME.matcher(name).lookingAt()
          || LIMIT_COMMENT.matcher(comment).lookingAt();
    }
  }

  private static JavaFileObject source(String name, String text) {
    return new SimpleJavaFileObject(URI.create(name), JavaFileObject.Kind.SOURCE) {
      @Override
      public CharSequence getCharContent(boolean ignoreEncodingErrors) {
        return text;
      }
    };
  }

  private JavacTask task(List<JavaFileObject> sources) {
    return (JavacTask) compiler.getTask(null, files, null, List.of("-proc:none"), null, sources);
  }

  private void collect(CompilationUnitTree unit, Trees trees) {
    var file = unit.getSourceFile().getName();
    new TreePathScanner<Void, Void>() {
      @Override
      public Void visitVariable(VariableTree variable, Void unused) {
        var name = variable.getName().toString();
        if (variable.getInitializer() != null
            && DECLARATION.matcher(variable.getType() + " " + name + " =").matches()) {
          var comment = Objects.toString(trees.getDocComment(getCurrentPath()), "");
          constants.add(new Constant(file, name, comment, variable.getInitializer()));
        }
        return null;
      }
    }.scan(unit, null);
  }

  private Object value(ExpressionTree tree, String file) {
    if (tree instanceof LiteralTree literal && literal.getValue() instanceof Number number) {
      return number.longValue();
    } else if (tree instanceof ParenthesizedTree parentheses) {
      return value(parentheses.getExpression(), file);
    } else if (tree instanceof IdentifierTree) {
      return named(file + "." + tree);
    } else if (tree instanceof MemberSelectTree) {
      return named(tree.toString());
    } else if (tree instanceof BinaryTree binary) {
      return combine(
          binary, value(binary.getLeftOperand(), file), value(binary.getRightOperand(), file));
    } else if (tree instanceof MethodInvocationTree call
        && call.toString().startsWith("Duration.of")) {
      var unit = call.getMethodSelect().toString().substring("Duration.of".length());
      return Duration.of(
          (Long) value(call.getArguments().get(0), file),
          ChronoUnit.valueOf(unit.toUpperCase(Locale.ROOT)));
    } else if (tree instanceof MethodInvocationTree call
        && call.getMethodSelect() instanceof MemberSelectTree method
        && value(method.getExpression(), file) instanceof Duration base) {
      long number = (Long) value(call.getArguments().get(0), file);
      return switch (method.getIdentifier().toString()) {
        case "multipliedBy" -> base.multipliedBy(number);
        case "dividedBy" -> base.dividedBy(number);
        case "plusSeconds" -> base.plusSeconds(number);
        case "minusSeconds" -> base.minusSeconds(number);
        case "plusMinutes" -> base.plusMinutes(number);
        default -> throw new IllegalArgumentException("cannot evaluate " + tree + " in " + file);
      };
    }
    throw new IllegalArgumentException("cannot evaluate " + tree + " in " + file);
  }

  private static Object combine(BinaryTree operation, Object left, Object right) {
    if (left instanceof Duration duration) {
      return Duration.ofMillis((Long) combine(operation, duration.toMillis(), right));
    }
    long one = (Long) left;
    long other = right instanceof Duration duration ? duration.toMillis() : (Long) right;
    return switch (operation.getKind()) {
      case PLUS -> one + other;
      case MINUS -> one - other;
      case MULTIPLY -> one * other;
      case DIVIDE -> one / other;
      case LEFT_SHIFT -> one << other;
      default -> throw new IllegalArgumentException("cannot evaluate " + operation);
    };
  }

  private Object named(String name) {
    if (further.containsKey(name)) {
      var value = further.get(name);
      return value instanceof Number number ? Long.valueOf(number.longValue()) : value;
    }
    var found = constants.stream().filter(constant -> constant.fullName().equals(name)).toList();
    if (found.size() != 1) {
      throw new IllegalArgumentException(found.size() + " constants have the name " + name);
    }
    return value(found.get(0).value(), found.get(0).file());
  }
}
