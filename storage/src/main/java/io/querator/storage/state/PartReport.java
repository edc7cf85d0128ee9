package io.querator.storage.state;

import io.querator.storage.encoding.StoredJson;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemContent;

/// How a part has ended. This is the payload of a row on the way to the parent's partition, which
/// stores it in [PartResults].
///
/// @param parent the first id of the item that has split
/// @param join see [ItemChain.Split#join]
/// @param origin the first id of the part, or empty if it never reached its queue
/// @param error the part's last error, or empty
/// @param queue the part's queue, or empty in a report from before the job format
/// @param parts the number of parts of the part's own last split, or 0
public record PartReport(
    String parent,
    long join,
    int part,
    String origin,
    ItemChain.Ending ending,
    String error,
    String queue,
    int parts) {
  public ItemContent encode() {
    return new ItemContent("", "", "", StoredJson.write(this));
  }

  public static PartReport decode(ItemContent content) {
    return StoredJson.read(content.payload(), PartReport.class);
  }
}
