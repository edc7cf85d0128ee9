package io.querator.node.page;

import io.querator.client.Call;
import io.querator.node.http.Page;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/// Serves the OpenAPI 3.1 document, without authentication.
public final class OpenApi {
  public static final String PATH = "/openapi.yaml";

  private static final String TYPE = "application/yaml";
  private static final int OK = 200;

  private OpenApi() {}

  /// Loads the document, and returns a page that serves it from memory.
  public static Page page() {
    Page.Content content = new Page.Content(OK, TYPE, read());
    return _ -> content;
  }

  private static byte[] read() {
    try (InputStream in = Call.class.getResourceAsStream("openapi.yaml")) {
      if (in == null) {
        throw new IllegalStateException("openapi.yaml is not among the classes");
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException("reading openapi.yaml", e);
    }
  }
}
