package io.querator.storage.state;

import io.querator.storage.item.ItemExtra;
import io.querator.storage.job.JobPhase;
import java.util.List;

/// Leads from a tenant to one of its kept rows. The hash consists of a prefix, 30 bits of the hash
/// of the tenant, 2 bits for the outcome, and the inverted position number. The rows of one tenant
/// and outcome are therefore one range of keys, which starts with the newest row.
///
/// @param number the [io.querator.storage.item.Position#number] of the row
public record KeptTenantRecord(long number, long placedAt) {
  /// The index in this list is stored.
  public static final List<JobPhase> OUTCOMES =
      List.of(JobPhase.COMPLETED, JobPhase.DEAD, JobPhase.CANCELLED);

  private static final long OUTCOME_MASK = 3;
  private static final long PREFIX = KeyKind.KEPT_TENANT.start().hash().high();

  /// Returns the name under which a kept row has its record, or an empty text if it has none.
  public static String tenantOf(ItemExtra kept) {
    return kept.flow().tenant().isEmpty()
        ? descendantsOf(kept.ancestorTenant())
        : kept.flow().tenant();
  }

  /// Returns the name for the rows with an [ItemExtra#ancestorTenant], which are a range of their
  /// own. No tenant has that name, because it contains a NUL.
  public static String descendantsOf(String tenant) {
    return tenant.isEmpty() ? "" : '\0' + tenant;
  }

  private static KeyHash name(String tenant) {
    return KeyHash.of('t', tenant);
  }

  public static KeyHash hash(String tenant, JobPhase outcome, long number) {
    return hash(name(tenant), outcome, number);
  }

  private static KeyHash hash(KeyHash tenant, JobPhase outcome, long number) {
    int index = OUTCOMES.indexOf(outcome);
    if (index < 0) {
      throw new IllegalArgumentException("expected the phase of an ended job but got " + outcome);
    }
    long bits = (tenant.high() >>> Integer.SIZE) & ~OUTCOME_MASK;
    return new KeyHash(PREFIX | bits | index, ~number);
  }

  public KeyEntry encode(String tenant, JobPhase outcome) {
    KeyHash name = name(tenant);
    return new KeyEntry(hash(name, outcome, number), KeyEntry.KEPT, name, placedAt, 0);
  }

  /// Whether `row` is such a record, and not a row of another kind.
  public static boolean is(KeyEntry row) {
    long bits = row.request().high() >>> Integer.SIZE;
    return (row.hash().high() | OUTCOME_MASK) == (PREFIX | bits | OUTCOME_MASK);
  }

  /// Whether `row` belongs to `tenant`. The records of other tenants can be in the same range.
  public static boolean isFor(String tenant, KeyEntry row) {
    return row.request().equals(name(tenant));
  }

  public static KeptTenantRecord decode(KeyEntry row) {
    return new KeptTenantRecord(~row.hash().low(), row.first());
  }
}
