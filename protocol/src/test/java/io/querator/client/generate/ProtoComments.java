package io.querator.client.generate;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.Schema;
import com.squareup.wire.schema.SchemaLoader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The comments of `querator.proto`, which the compiled descriptors do not contain.
final class ProtoComments {
  private static final String SCHEMA_TAG = "@schema ";
  private static final String NON_EMPTY_TAG = "@nonEmpty";
  private static final String HEADING = "/v1/";

  /// The comment above a message or a field. The top of the proto file explains its tags.
  ///
  /// @param description the text as one line, or empty
  /// @param keywords further JSON Schema keywords, as a YAML mapping
  /// @param nonEmpty whether the field always has a value
  record Comment(String description, String keywords, boolean nonEmpty) {}

  private final Schema schema;

  ProtoComments(Path protoFolder) throws IOException {
    SchemaLoader loader = new SchemaLoader(protoFolder.getFileSystem());
    loader.initRoots(List.of(Location.get(protoFolder.toString())), List.of());
    schema = loader.loadSchema();
  }

  Comment of(Descriptor message) {
    return parse(requireNonNull(schema.getType(message.getFullName())).getDocumentation());
  }

  Comment of(FieldDescriptor field) {
    String message = field.getContainingType().getFullName();
    return parse(requireNonNull(schema.getField(message, field.getName())).getDocumentation());
  }

  static Comment parse(String comment) {
    List<String> description = new ArrayList<>();
    String keywords = "{}";
    boolean nonEmpty = false;
    for (String line : comment.lines().map(String::strip).toList()) {
      if (line.startsWith(SCHEMA_TAG)) {
        keywords = line.substring(SCHEMA_TAG.length());
      } else if (line.equals(NON_EMPTY_TAG)) {
        nonEmpty = true;
      } else if (line.startsWith("@")) {
        throw new IllegalArgumentException(
            "querator.proto: expected '@schema {…}' or '@nonEmpty' but found '" + line + "'");
      } else if (!line.isEmpty() && !line.startsWith(HEADING)) {
        description.add(line);
      }
    }
    return new Comment(String.join(" ", description), keywords, nonEmpty);
  }
}
