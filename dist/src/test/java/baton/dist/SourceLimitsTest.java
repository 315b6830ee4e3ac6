package baton.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Size limits of hand-written code. It uses javac's parser: Checkstyle needs minutes for this tree.
 */
final class SourceLimitsTest {
  private static final int MAX_METHOD_LINES = 70;
  private static final int MAX_CONSTRUCTOR_PARAMETERS = 7;

  @Test
  void methodsAreShortAndConstructorsHaveFewParameters() throws IOException {
    assertEquals(List.of(), violations(Path.of("..")));
  }

  @Test
  void violationsAreFound(@TempDir Path folder) throws IOException {
    Files.writeString(
        folder.resolve("A.java"),
        "class A { A(A a, A b, A c, A d, A e, A f, A g, A h) {} void fits() {%s} void over() {%s} }"
            .formatted("\n".repeat(69), "\n".repeat(70)));

    assertEquals(
        List.of("A.java: a constructor has 8 parameters", "A.java: over has 71 lines"),
        violations(folder));
  }

  private static List<String> violations(Path folder) throws IOException {
    List<Path> sources =
        SourceFiles.below(folder).stream()
            .filter(file -> file.toString().endsWith(".java"))
            .toList();
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager files =
        compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      JavacTask task =
          (JavacTask)
              compiler.getTask(
                  null,
                  files,
                  null,
                  List.of("-proc:none"),
                  null,
                  files.getJavaFileObjectsFromPaths(sources));
      SizeScanner scanner = new SizeScanner(Trees.instance(task).getSourcePositions());
      task.parse().forEach(unit -> scanner.scan(unit, null));
      return scanner.violations;
    }
  }

  private static final class SizeScanner extends TreePathScanner<Void, Void> {
    final List<String> violations = new ArrayList<>();
    private final SourcePositions positions;

    SizeScanner(SourcePositions positions) {
      this.positions = positions;
    }

    @Override
    public Void visitMethod(MethodTree method, Void unused) {
      CompilationUnitTree unit = getCurrentPath().getCompilationUnit();
      Path file = Path.of(unit.getSourceFile().getName()).getFileName();
      // a record's parameters are its data
      boolean inRecord = getCurrentPath().getParentPath().getLeaf().getKind() == Tree.Kind.RECORD;
      int parameters = method.getParameters().size();
      if (method.getReturnType() == null && !inRecord && parameters > MAX_CONSTRUCTOR_PARAMETERS) {
        violations.add(file + ": a constructor has " + parameters + " parameters");
      }
      long lines = method.getBody() == null ? 0 : lines(unit, method.getBody());
      if (lines > MAX_METHOD_LINES) {
        violations.add(file + ": " + method.getName() + " has " + lines + " lines");
      }
      return super.visitMethod(method, null);
    }

    private long lines(CompilationUnitTree unit, Tree body) {
      long first = unit.getLineMap().getLineNumber(positions.getStartPosition(unit, body));
      return unit.getLineMap().getLineNumber(positions.getEndPosition(unit, body)) - first + 1;
    }
  }
}
