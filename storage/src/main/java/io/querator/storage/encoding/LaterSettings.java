package io.querator.storage.encoding;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.querator.storage.StorageException;
import io.querator.storage.catalog.DeadLetterRule;
import io.querator.storage.catalog.KeepRule;
import io.querator.storage.catalog.PauseHistory;
import io.querator.storage.catalog.PushTarget;
import io.querator.storage.catalog.QueueDefinition;
import io.querator.storage.catalog.QueueDefinition.Flow;
import io.querator.storage.catalog.QueueDefinition.Pause;
import io.querator.storage.catalog.QueueDefinition.RetryRule;
import io.querator.storage.catalog.QueueOptions;
import io.querator.storage.catalog.Redrive;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The settings of a queue that have no column of their own. They are stored as one JSON object in
/// the column `extra`, in the same way in every database, so a new setting changes no table.
///
/// Every component of this record and of the records in it is stored, by the rules of [StoredJson].
/// The names of the components are therefore part of the stored format, unless `@JsonProperty`
/// gives another name. `LaterSettingsTest` pins them.
///
/// @param filteredRedrive the redrive if it selects by ids, by a cause or by a part of the error.
///   At most one of the three redrives is set
/// @param jobRedrive the redrive if it has a `parent` or `resume`
public record LaterSettings(
    @JsonUnwrapped RetryRule retries,
    @JsonUnwrapped Pause pause,
    @JsonProperty("redrive") @Nullable Redrive plainRedrive,
    @Nullable Redrive filteredRedrive,
    @Nullable Redrive jobRedrive,
    @JsonUnwrapped Flow flow,
    @JsonUnwrapped PauseHistory pauses,
    @JsonUnwrapped QueueOptions options,
    @JsonUnwrapped KeepRule keeping,
    @Nullable PushTarget push,
    @JsonUnwrapped DeadLetterRule deadLetters) {
  private static final byte[] EMPTY = "{}".getBytes(StandardCharsets.UTF_8);

  public static LaterSettings of(QueueDefinition definition) {
    Redrive redrive = definition.redrive();
    boolean ofJobs = redrive != null && redrive.selection().hasJobFields();
    boolean filtered = redrive != null && redrive.selection().hasExtendedFilters();
    return new LaterSettings(
        definition.retries(),
        definition.pause(),
        filtered || ofJobs ? null : redrive,
        filtered && !ofJobs ? redrive : null,
        ofJobs ? redrive : null,
        definition.flow(),
        definition.pauses(),
        definition.options(),
        definition.keeping(),
        definition.push(),
        definition.deadLetters());
  }

  /// The latest redrive, or null.
  public @Nullable Redrive redrive() {
    if (jobRedrive != null) {
      return jobRedrive;
    }
    return filteredRedrive == null ? plainRedrive : filteredRedrive;
  }

  /// @return null if all settings have their defaults
  public byte @Nullable [] encode() {
    try {
      byte[] json = StoredJson.MAPPER.writeValueAsBytes(this);
      return Arrays.equals(json, EMPTY) ? null : json;
    } catch (IOException e) {
      throw new UncheckedIOException("writing the settings of a queue", e);
    }
  }

  /// @param extra the result of [#encode]
  public static LaterSettings decode(byte @Nullable [] extra) {
    try {
      return StoredJson.MAPPER.readValue(extra == null ? EMPTY : extra, LaterSettings.class);
    } catch (IOException e) {
      throw new StorageException.Corrupt("the settings of a queue are not valid JSON", e);
    }
  }
}
