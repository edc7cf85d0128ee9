package io.querator.access;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.deser.std.FromStringDeserializer;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.querator.access.AccessRecord.Affinity;
import io.querator.access.AccessRecord.ApiKey;
import io.querator.access.AccessRecord.Binding;
import io.querator.access.AccessRecord.FirstStart;
import io.querator.access.AccessRecord.Namespace;
import io.querator.access.AccessRecord.Role;
import io.querator.access.AccessRecord.User;
import io.querator.storage.StorageException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// The kinds of [AccessRecord] and their stored form, which is JSON with a field for each
/// component. Unknown fields are ignored, so that the previous release can read new records.
enum AccessKind {
  NAMESPACE("namespace", Namespace.class),
  USER("user", User.class),
  KEY("key", ApiKey.class),
  ROLE("role", Role.class),
  BINDING("binding", Binding.class),
  START("start", FirstStart.class),
  AFFINITY("affinity", Affinity.class);

  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
          .serializationInclusion(JsonInclude.Include.NON_NULL)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .addModule(
              new SimpleModule()
                  .addSerializer(Instant.class, ToStringSerializer.instance)
                  .addDeserializer(Instant.class, new InstantText()))
          .build();

  private final String text;
  private final Class<? extends AccessRecord> type;

  AccessKind(String text, Class<? extends AccessRecord> type) {
    this.text = text;
    this.type = type;
  }

  private static final class InstantText extends FromStringDeserializer<Instant> {
    private static final long serialVersionUID = 1L;

    InstantText() {
      super(Instant.class);
    }

    @Override
    protected Instant _deserialize(
        String value, com.fasterxml.jackson.databind.DeserializationContext context) {
      return Instant.parse(value);
    }
  }

  /// Returns the name under which this kind is stored.
  String text() {
    return text;
  }

  /// Empty for a kind that only a later version knows.
  static Optional<AccessKind> of(String text) {
    return Arrays.stream(values()).filter(kind -> kind.text.equals(text)).findFirst();
  }

  static AccessKind of(AccessRecord record) {
    return switch (record) {
      case Namespace _ -> NAMESPACE;
      case User _ -> USER;
      case ApiKey _ -> KEY;
      case Role _ -> ROLE;
      case Binding _ -> BINDING;
      case FirstStart _ -> START;
      case Affinity _ -> AFFINITY;
    };
  }

  static String write(AccessRecord record) {
    try {
      return JSON.writeValueAsString(record);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a record of texts and numbers", e);
    }
  }

  /// @throws StorageException.Corrupt if the JSON is not a complete record of this kind and id
  AccessRecord read(String id, String json) {
    try {
      AccessRecord record = JSON.readValue(json, type);
      if (record == null
          || !id.equals(record.id())
          || requiredFields(record).anyMatch(Objects::isNull)) {
        throw new StorageException.Corrupt("a " + text + " in the access data is incomplete", null);
      }
      if (record instanceof ApiKey key) {
        var _ = KeyText.locator(key.hash());
      }
      return record;
    } catch (JsonProcessingException | IllegalArgumentException e) {
      throw new StorageException.Corrupt("a " + text + " in the access data cannot be read", e);
    }
  }

  private static Stream<Object> requiredFields(AccessRecord record) {
    return switch (record) {
      case Namespace one ->
          Stream.of(one.description(), one.keyTag(), one.quota(), one.createdAt());
      case User one -> Stream.of(one.username(), one.email(), one.externalId(), one.createdAt());
      case ApiKey one ->
          Stream.of(
              one.userId(),
              one.scope(),
              one.name(),
              one.prefix(),
              one.hash(),
              one.createdAt(),
              one.permissions());
      case Role one -> Stream.of(one.namespace(), one.name(), one.permissions(), one.createdAt());
      case Binding one -> Stream.of(one.namespace(), one.userId(), one.roleId(), one.createdAt());
      case FirstStart one -> Stream.of(one.node(), one.createdAt());
      case Affinity _ -> Stream.of();
    };
  }
}
