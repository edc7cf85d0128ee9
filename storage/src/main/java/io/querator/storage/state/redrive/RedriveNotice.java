package io.querator.storage.state.redrive;

import io.querator.storage.encoding.StoredJson;
import io.querator.storage.item.ItemContent;

/// Informs the partition in which a job has died that a redrive has put the job into another
/// partition of the same queue. The notice travels like a report about a part.
///
/// @param diedAt see [JobHistory#diedAt]. The record of a later death is not affected
public record RedriveNotice(String origin, long diedAt) {
  private static final String KIND = "redriven";

  public ItemContent encode() {
    return new ItemContent(KIND, "", "", StoredJson.write(this));
  }

  /// Whether the content of a report is such a notice.
  public static boolean is(ItemContent report) {
    return report.kind().equals(KIND);
  }

  public static RedriveNotice decode(ItemContent content) {
    return StoredJson.read(content.payload(), RedriveNotice.class);
  }
}
