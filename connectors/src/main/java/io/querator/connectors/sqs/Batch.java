package io.querator.connectors.sqs;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The entries of a batch request, and the result of each.
final class Batch {
  private static final int ENTRIES_MAX = 10;
  private static final Pattern ENTRY_ID = Pattern.compile("[A-Za-z0-9_-]{1,80}");

  private final List<Entry> entries;

  /// One entry. It counts as successful unless [#fail] is called.
  static final class Entry {
    private final String id;
    private final Parameters parameters;
    private final ObjectNode result;
    private @Nullable SqsException failure;

    private Entry(String id, Parameters parameters) {
      this.id = id;
      this.parameters = parameters;
      result = Json.object().put("Id", id);
    }

    Parameters parameters() {
      return parameters;
    }

    /// What the response says about this entry if it succeeds.
    ObjectNode result() {
      return result;
    }

    void fail(SqsException why) {
      failure = why;
    }
  }

  private Batch(List<Entry> entries) {
    this.entries = entries;
  }

  /// @param action the name of the batch action, for an error message
  /// @throws SqsException if the batch as a whole is invalid
  static Batch read(String action, Parameters parameters) {
    List<Parameters> given = parameters.structures("Entries");
    if (given.isEmpty()) {
      throw SqsError.EMPTY_BATCH_REQUEST.because(
          "There should be at least one " + action + "RequestEntry in the request.");
    }
    if (given.size() > ENTRIES_MAX) {
      throw SqsError.TOO_MANY_ENTRIES.because(
          "Maximum number of entries per request are 10. You have sent " + given.size() + ".");
    }
    Set<String> ids = new HashSet<>();
    List<Entry> entries = new ArrayList<>(given.size());
    for (Parameters entry : given) {
      String id = requireNonNullElse(entry.text("Id"), "");
      if (!ENTRY_ID.matcher(id).matches()) {
        throw SqsError.INVALID_BATCH_ENTRY_ID.because(
            "A batch entry id can only contain alphanumeric characters, hyphens and underscores."
                + " It can be at most 80 letters long.");
      }
      if (!ids.add(id)) {
        throw SqsError.BATCH_ENTRY_IDS_NOT_DISTINCT.because("Id " + id + " repeated.");
      }
      entries.add(new Entry(id, entry));
    }
    return new Batch(entries);
  }

  /// Converts each entry, and returns the results in order. An entry for which `reader` throws an
  /// [SqsException] fails, and is left out.
  <T> Map<Entry, T> convert(Function<Parameters, T> reader) {
    Map<Entry, T> converted = new LinkedHashMap<>();
    for (Entry entry : entries) {
      try {
        converted.put(entry, reader.apply(entry.parameters));
      } catch (SqsException e) {
        entry.fail(e);
      }
    }
    return converted;
  }

  ObjectNode result() {
    ObjectNode result = Json.object();
    ArrayNode successful = result.putArray("Successful");
    for (Entry entry : entries) {
      if (entry.failure == null) {
        successful.add(entry.result);
      } else {
        result
            .withArrayProperty("Failed")
            .addObject()
            .put("Id", entry.id)
            .put("Code", entry.failure.error().code())
            .put("Message", entry.failure.text())
            .put("SenderFault", entry.failure.error().isSenderFault());
      }
    }
    return result;
  }
}
