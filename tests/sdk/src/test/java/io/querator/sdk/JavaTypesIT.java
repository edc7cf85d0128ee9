package io.querator.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The compiler refuses programs that use a task or a step wrongly.
final class JavaTypesIT {
  private static final String PROGRAM =
      """
      import io.querator.client.task.*;
      import io.querator.client.work.*;
      import java.time.Duration;
      import java.util.List;

      class Program {
        record Order(int number) {}
        record Invoice(int cents) {}
        static final TaskQueue SHOP = TaskQueue.named("shop");
        static final Task<Order, Invoice> INVOICE = SHOP.task("invoice", Order.class, Invoice.class);

        void run(Tasks tasks, Item<Order> item, Order order, Invoice invoice) throws Exception {
          STATEMENT;
        }
      }
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          tasks.enqueue(?, order) | INVOICE | INVOCE
          tasks.enqueue(INVOICE, ?) | order | invoice
          tasks.enqueueAll(INVOICE, List.of(?)) | order | invoice
          ? = tasks.enqueue(INVOICE, order).result(Duration.ZERO) | invoice | order
          tasks.worker().handle(INVOICE, job -> ?) | invoice | order
          tasks.worker().handle(INVOICE, job -> new Invoice(job.payload().?())) | number | cents
          tasks.worker().?(INVOICE, job -> new Invoice(1)) | handle | handleVoid
          item.then(INVOICE.item(?)) | order | invoice
          INVOICE.outboxRow(?) | order | invoice
          SHOP.task("mail", ?.class) | Order | String
          item.once("step", Invoice.class, () -> ?) | invoice | order
          item.waitFor("go", Boolean.class, Duration.ZERO, ?) | false | 0
          item.loop("l", Order.class, order, Invoice.class, (r, s) -> Loop.again(?)) | order | invoice
          """)
  void compilesOnlyTheRightProgram(String statement, String right, String wrong)
      throws IOException {
    assertThat(problems(statement.replace("?", right))).isEmpty();
    assertThat(problems(statement.replace("?", wrong)))
        .anyMatch(code -> code.startsWith("compiler.err."));
  }

  private static List<String> problems(String statement) throws IOException {
    JavaFileObject source =
        SimpleJavaFileObject.forSource(
            URI.create("string:///Program.java"), PROGRAM.replace("STATEMENT", statement));
    DiagnosticCollector<JavaFileObject> found = new DiagnosticCollector<>();
    List<String> options = List.of("-proc:none", "-cp", Sdk.classPath());
    ((JavacTask)
            ToolProvider.getSystemJavaCompiler()
                .getTask(null, null, found, options, null, List.of(source)))
        .analyze();
    return found.getDiagnostics().stream().map(Diagnostic::getCode).toList();
  }
}
