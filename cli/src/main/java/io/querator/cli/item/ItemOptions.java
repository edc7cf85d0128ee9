package io.querator.cli.item;

import com.google.protobuf.ByteString;
import io.querator.client.message.QueueProduceItem;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// What new items have besides their payloads, whether they are produced or added by a schedule.
public final class ItemOptions {
  @Option(names = "--kind", paramLabel = "TEXT", description = "of each item")
  private String kind = "";

  @Option(names = "--reference", paramLabel = "TEXT", description = "of each item")
  private String reference = "";

  @Option(
      names = "--encoding",
      paramLabel = "TEXT",
      description = "tells consumers what the payload is, such as application/json")
  private String encoding = "";

  @Option(
      names = {"-H", "--header"},
      paramLabel = "NAME=VALUE",
      description = "of each item; may be repeated")
  private Map<String, String> headers = new LinkedHashMap<>();

  @Option(
      names = "--priority",
      paramLabel = "N",
      description = "1 is leased first, 5 last; without it 3")
  private @Nullable Integer priority;

  @Option(
      names = "--tenant",
      paramLabel = "NAME",
      description = "whose share and limits they fall under")
  private String tenant = "";

  @Option(
      names = "--group",
      paramLabel = "NAME",
      description = "whose items are worked on one after the other")
  private String group = "";

  public QueueProduceItem.Builder item(ByteString payload) {
    QueueProduceItem.Builder item =
        QueueProduceItem.newBuilder()
            .setBytes(payload)
            .setKind(kind)
            .setReference(reference)
            .setEncoding(encoding)
            .setTenant(tenant)
            .setGroup(group);
    headers.forEach((name, value) -> item.putHeaders(name.toLowerCase(Locale.ROOT), value));
    return priority == null ? item : item.setPriority(priority);
  }
}
