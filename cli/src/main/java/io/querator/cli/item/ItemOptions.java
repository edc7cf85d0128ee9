package io.querator.cli.item;

import com.google.protobuf.ByteString;
import io.querator.client.message.QueueProduceItem;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options for the fields of new items, which `produce` and `schedules` share.
public final class ItemOptions {
  @Option(names = "--kind", paramLabel = "TEXT", description = "the kind of each item")
  private String kind = "";

  @Option(names = "--reference", paramLabel = "TEXT", description = "the reference of each item")
  private String reference = "";

  @Option(
      names = "--alias",
      paramLabel = "NAME",
      description = "a name that other commands accept in place of the id; the queue needs --keep")
  private @Nullable String alias;

  @Option(
      names = "--encoding",
      paramLabel = "TEXT",
      description = "the type of the payload, such as application/json")
  private String encoding = "";

  @Option(
      names = {"-H", "--header"},
      paramLabel = "NAME=VALUE",
      description = "a header for each item; can be repeated")
  private Map<String, String> headers = new LinkedHashMap<>();

  @Option(
      names = "--priority",
      paramLabel = "N",
      description = "1 is leased first and 5 last; default: 3")
  private @Nullable Integer priority;

  @Option(
      names = "--tenant",
      paramLabel = "NAME",
      description = "the tenant whose fair share and rate limits apply")
  private String tenant = "";

  @Option(
      names = "--group",
      paramLabel = "NAME",
      description = "the group; items of one group are processed in order")
  private String group = "";

  public QueueProduceItem.Builder item(ByteString payload) {
    QueueProduceItem.Builder item =
        QueueProduceItem.newBuilder()
            .setBytes(payload)
            .setKind(kind)
            .setReference(reference)
            .setAlias(alias == null ? "" : AliasOption.checked(alias))
            .setEncoding(encoding)
            .setTenant(tenant)
            .setGroup(group);
    headers.forEach((name, value) -> item.putHeaders(name.toLowerCase(Locale.ROOT), value));
    return priority == null ? item : item.setPriority(priority);
  }
}
