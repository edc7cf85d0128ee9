package io.querator.cli.work;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.cli.shell.Json;
import io.querator.cli.shell.Words;
import io.querator.cli.text.DurationArgument;
import io.querator.cli.text.UsageException;
import io.querator.client.work.Item;
import io.querator.client.work.NewItem;
import io.querator.client.work.Parts;
import io.querator.client.work.SplitOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that decide how `work` uses the stdout of a successful program.
final class StdoutOptions {
  @Option(names = "--result", description = "use the program's stdout as the item's result")
  private boolean result;

  @Option(
      names = "--then",
      paramLabel = "QUEUE",
      description =
          "add each line of stdout to this queue, exactly once, when the item is completed")
  private @Nullable String then;

  @Option(
      names = "--split",
      paramLabel = "QUEUE",
      description =
          "add each line of stdout to this queue as a part, and run the program again when all parts have completed")
  private @Nullable String split;

  @Option(
      names = "--require-success",
      description =
          "keep a split waiting while a part is dead, so that querator repair can retry it")
  private boolean requireSuccess;

  @Option(
      names = "--allow-failed-parts",
      description =
          "run the program again even if a part has failed or timed out, instead of rejecting the job")
  private boolean allowFailedParts;

  @Option(
      names = "--answer",
      description =
          "read stdout as a JSON object with result and then, or with split, memo, timeout and require_success")
  private boolean answer;

  /// @throws UsageException if two options need the same output
  void check() {
    if (requireSuccess && split == null && !answer) {
      throw new UsageException("--require-success needs --split or --answer");
    }
    if ((result && then != null) || (answer && (result || then != null || split != null))) {
      throw new UsageException(
          "give only one of --result, --then and --answer; --split goes with --result or --then");
    }
  }

  /// Returns the reason to reject a job without running the program, which might not notice that
  /// parts are missing.
  Optional<String> refusal(Item<?> item) {
    Parts parts = item.parts();
    return parts.ok() || allowFailedParts
        ? Optional.empty()
        : Optional.of(
            "%d of %s failed or timed out; querator parts lists them, and work --allow-failed-parts runs such a job"
                .formatted(parts.total() - parts.completed(), Words.count(parts.total(), "part")));
  }

  boolean reads(Item<?> item) {
    return result || answer || then != null || (split != null && item.step() == 0);
  }

  /// @throws UsageException if the output of `--answer` is invalid
  void apply(String stdout, Item<?> item) {
    if (answer) {
      applyAnswer(stdout, item);
    } else if (split != null && item.step() == 0) {
      item.split(lines(stdout, split), splitOptions(Json.object()));
    } else if (then != null) {
      item.then(lines(stdout, then));
    } else {
      item.setResultText(stdout.endsWith("\n") ? stdout.substring(0, stdout.length() - 1) : stdout);
    }
  }

  private static List<NewItem> lines(String stdout, String queue) {
    return stdout
        .lines()
        .filter(line -> !line.isBlank())
        .map(line -> NewItem.text(line).queue(queue))
        .toList();
  }

  private void applyAnswer(String stdout, Item<?> item) {
    JsonNode json;
    try {
      json = Json.parse(stdout.isBlank() ? "{}" : stdout);
    } catch (IOException e) {
      throw new UsageException("it is not JSON");
    }
    List<String> known =
        json.has("split")
            ? List.of("split", "memo", "timeout", "require_success")
            : List.of("result", "then");
    if (!json.isObject()
        || !json.properties().stream().map(Map.Entry::getKey).allMatch(known::contains)) {
      throw new UsageException(
          "it must be an object with result and then, or with split, memo and timeout, and optionally require_success");
    }
    if (json.has("split")) {
      item.split(items(json.path("split")), splitOptions(json));
    } else {
      item.setResultText(text(json.path("result")));
      item.then(items(json.path("then")));
    }
  }

  private SplitOptions splitOptions(JsonNode json) {
    SplitOptions options = SplitOptions.DEFAULTS.memoText(text(json.path("memo")));
    if (json.hasNonNull("timeout")) {
      options = options.timeout(DurationArgument.parse(text(json.path("timeout"))));
    }
    JsonNode required = json.path("require_success");
    if (json.hasNonNull("require_success") && !required.isBoolean()) {
      throw new UsageException("require_success must be true or false");
    }
    return required.asBoolean(requireSuccess) ? options.requireSuccess() : options;
  }

  private static List<NewItem> items(JsonNode list) {
    if (!list.isArray() && !list.isMissingNode()) {
      throw new UsageException("then and split must be arrays");
    }
    List<NewItem> items = new ArrayList<>();
    for (JsonNode json : list) {
      if (!json.has("utf8")) {
        throw new UsageException("each item needs its payload in utf8");
      }
      NewItem item = NewItem.text(text(json.path("utf8")));
      for (Map.Entry<String, JsonNode> field : json.properties()) {
        item = with(item, field.getKey(), text(field.getValue()));
      }
      items.add(item);
    }
    return items;
  }

  private static NewItem with(NewItem item, String name, String value) {
    return switch (name) {
      case "utf8" -> item;
      case "queue_name" -> item.queue(value);
      case "kind" -> item.kind(value);
      case "reference" -> item.reference(value);
      case "alias" -> item.alias(value);
      case "tenant" -> item.tenant(value);
      case "group" -> item.group(value);
      case "delay" -> item.delay(DurationArgument.parse(value));
      default ->
          throw new UsageException(
              "an item has utf8, queue_name, kind, reference, alias, tenant, group and delay, but not "
                  + name);
    };
  }

  /// A JSON string's content, or any other value as JSON.
  private static String text(JsonNode value) {
    return value.isTextual() ? value.asText() : value.isNull() ? "" : value.toString();
  }
}
