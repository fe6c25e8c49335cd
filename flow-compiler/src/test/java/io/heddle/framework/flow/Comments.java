package io.heddle.framework.flow;

import com.sun.source.doctree.DocTree;
import com.sun.source.doctree.LinkTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.DocTrees;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePathScanner;
import io.heddle.model.SourceTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;

/** The Javadoc comments of the constants of some classes, as Markdown. */
final class Comments {
  private static final Path SOURCES = SourceTree.path("flow-compiler/src/main/java");

  private final Map<String, String> texts = new LinkedHashMap<>();

  Comments(Class<?>... types) throws IOException {
    for (var type : types) {
      read(type);
    }
  }

  private void read(Class<?> type) throws IOException {
    var compiler = ToolProvider.getSystemJavaCompiler();
    try (var files = compiler.getStandardFileManager(null, null, null)) {
      var source = SOURCES.resolve(type.getNestHost().getName().replace('.', '/') + ".java");
      var task =
          (JavacTask)
              compiler.getTask(
                  null, files, null, List.of("-proc:none"), null, files.getJavaFileObjects(source));
      var trees = DocTrees.instance(task);
      for (var unit : task.parse()) {
        new Constants(trees, type).scan(unit, null);
      }
    }
  }

  /** The constants that have a comment, in the order of the source. */
  List<String> constants() {
    return List.copyOf(texts.keySet());
  }

  /** The comment of a constant, which must have one. */
  String of(String constant) {
    return Optional.ofNullable(texts.get(constant))
        .orElseThrow(() -> new AssertionError(constant + " has no comment"));
  }

  private final class Constants extends TreePathScanner<Void, Void> {
    private final DocTrees trees;
    private final Class<?> type;

    Constants(DocTrees trees, Class<?> type) {
      this.trees = trees;
      this.type = type;
    }

    @Override
    public Void visitVariable(VariableTree variable, Void nothing) {
      var comment = trees.getDocCommentTree(getCurrentPath());
      if (comment != null
          && getCurrentPath().getParentPath().getLeaf() instanceof ClassTree owner
          && owner.getSimpleName().contentEquals(type.getSimpleName())) {
        var text = markdown(comment.getFullBody());
        texts.put(variable.getName().toString(), text.replaceAll("\\s+", " "));
      }
      return null;
    }
  }

  private static String markdown(List<? extends DocTree> parts) {
    return parts.stream().map(Comments::markdown).collect(Collectors.joining());
  }

  /** A link to a field becomes the name that Open vSwitch uses for it. */
  private static String markdown(DocTree part) {
    if (!(part instanceof LinkTree link)) {
      return part.toString();
    }
    if (!link.getLabel().isEmpty()) {
      return markdown(link.getLabel());
    }
    var name = link.getReference().getSignature();
    return name.startsWith("Field#")
        ? "`" + Field.valueOf(name.substring("Field#".length())) + "`"
        : "`" + name + "`";
  }
}
