package io.querator.api.item;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.api.Refusals;
import io.querator.api.Texts;
import io.querator.api.field.Durations;
import io.querator.api.field.ItemFlows;
import io.querator.client.GoDuration;
import io.querator.client.Limits;
import io.querator.client.MessageId;
import io.querator.client.message.FoundItem;
import io.querator.client.message.StorageItem;
import io.querator.client.message.StorageItemsSearchRequest;
import io.querator.queue.ItemId;
import io.querator.queue.budget.Reservation;
import io.querator.queue.cron.RunItems;
import io.querator.service.browse.ItemReader;
import io.querator.service.browse.KeptSelection;
import io.querator.service.browse.ListedItem;
import io.querator.service.routing.PartitionReport;
import io.querator.storage.Micros;
import io.querator.storage.PartitionKey;
import io.querator.storage.catalog.NamePattern;
import io.querator.storage.item.ErrorCause;
import io.querator.storage.item.ItemExtra;
import io.querator.storage.item.ItemHead;
import io.querator.storage.item.StoredItem;
import io.querator.storage.job.JobPhase;
import io.querator.storage.state.KeptTenantRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The validated criteria of a `storage/items.search` request.
///
/// @param texts the search strings, with one char for each of their UTF-8 bytes, so that they can
///   be matched against binary payloads
/// @param cameBefore the latest creation time that matches, in microseconds since 1970. For kept
///   items, the time of their end counts
/// @param cameAfter likewise, the earliest time that matches
/// @param outcomes the phases that a kept item may have
/// @param before where a `paged` search continues
record ItemQuery(
    StorageItemsSearchRequest request,
    State state,
    List<String> texts,
    long cameBefore,
    long cameAfter,
    List<JobPhase> outcomes,
    @Nullable ItemId before) {
  private static final int LIMIT_DEFAULT = 100;
  private static final int LIMIT_MAX = 1000;
  private static final int TEXTS_MAX = 10;
  private static final int TEXT_BYTES_MAX = 256;

  enum State {
    WAITING,
    LEASED,
    SCHEDULED,
    RETRYING,
    /// Scheduled, but not retrying.
    DELAYED,
    KEPT,
    /// One of the kinds of [Suspension], which the request names.
    SUSPENDED
  }

  static ItemQuery of(StorageItemsSearchRequest request, Instant now) {
    State state = state(request.getState());
    List<String> texts =
        request.getTextsList().stream()
            .map(text -> new String(text.getBytes(UTF_8), ISO_8859_1))
            .toList();
    if (texts.size() > TEXTS_MAX
        || texts.stream().anyMatch(text -> text.length() > TEXT_BYTES_MAX)) {
      throw Refusals.invalid(
          "texts is invalid; at most %d texts of %d bytes each"
              .formatted(TEXTS_MAX, TEXT_BYTES_MAX));
    }
    Texts.checkSize("schedule", request.getSchedule(), Limits.SCHEDULE_NAME_BYTES_MAX);
    ItemFlows.checkName("ancestor_tenant", request.getAncestorTenant());
    ItemFlows.checkName("tenant", request.getTenant());
    ItemFlows.checkName("group", request.getGroup());
    Duration age = Durations.delay("older_than", request.getOlderThan());
    Duration ageMax = Durations.upTo("newer_than", request.getNewerThan(), Limits.KEEP_MAX);
    boolean isNewest =
        state == State.KEPT
            && request.getSort().equals("newest")
            && (request.getFrom().isEmpty() || request.getPaged());
    if (request.getPaged() && !isNewest) {
      throw Refusals.invalid("paged is invalid; it needs the state 'kept' and the sort 'newest'");
    }
    if (!request.getOutcome().isEmpty() && (state != State.KEPT || outcomes(request).isEmpty())) {
      throw Refusals.invalid(
          "outcome is invalid; must be 'completed', 'dead' or 'cancelled', with the state 'kept'");
    }
    if (state == State.KEPT && !request.getSort().isEmpty() && !isNewest) {
      throw Refusals.invalid(
          "sort is invalid; kept items are listed in the order in which they ended");
    }
    if (request.getLimit() < 0 || request.getLimit() > LIMIT_MAX) {
      throw Refusals.invalid("limit is invalid; must be 0 to " + LIMIT_MAX);
    }
    if (!request.getSort().isEmpty()
        && !isNewest
        && !(request.getSort().equals("attempts") && request.getFrom().isEmpty())) {
      throw Refusals.invalid(
          "sort is invalid; must be 'attempts' or empty, and cannot be given with 'from'");
    }
    return new ItemQuery(
        request,
        state,
        texts,
        age.isZero() ? Long.MAX_VALUE : Micros.of(now.minus(age)),
        ageMax.isZero() ? Long.MIN_VALUE : Micros.of(now.minus(ageMax)),
        outcomes(request),
        request.getPaged() ? SearchCursor.ofPaged(request.getFrom()) : null);
  }

  private static List<JobPhase> outcomes(StorageItemsSearchRequest request) {
    return KeptTenantRecord.OUTCOMES.stream()
        .filter(one -> request.getOutcome().isEmpty() || request.getOutcome().equals(one.text()))
        .filter(one -> !request.getState().equals("cancelled") || one == JobPhase.CANCELLED)
        .toList();
  }

  KeptSelection keptSelection() {
    String tenant =
        request.getTenant().isEmpty()
            ? KeptTenantRecord.descendantsOf(request.getAncestorTenant())
            : request.getTenant();
    return new KeptSelection(tenant, outcomes, cameAfter, cameBefore, before);
  }

  private static State state(String text) {
    return switch (text) {
      case "", "waiting" -> State.WAITING;
      case "leased" -> State.LEASED;
      case "scheduled" -> State.SCHEDULED;
      case "retrying" -> State.RETRYING;
      case "delayed" -> State.DELAYED;
      case "kept", "cancelled" -> State.KEPT;
      case "waiting_for_parts", "waiting_for_signal", "sleeping" -> State.SUSPENDED;
      default ->
          throw Refusals.invalid(
              "state is invalid; must be one of 'waiting', 'leased', 'scheduled', 'retrying', 'delayed', 'kept', 'waiting_for_parts', 'waiting_for_signal', 'sleeping', 'cancelled'");
    };
  }

  /// Returns a request that selects the same items at the time `now`. Its `older_than` is increased
  /// by the time that has passed.
  StorageItemsSearchRequest.Builder at(Instant now) {
    if (cameBefore == Long.MAX_VALUE) {
      return request.toBuilder();
    }
    Duration age = Duration.between(Micros.instant(cameBefore), now);
    return request.toBuilder()
        .setOlderThan(GoDuration.format(Collections.min(List.of(age, Limits.DELAY_MAX))));
  }

  int limit() {
    return limit(request);
  }

  static int limit(StorageItemsSearchRequest request) {
    return request.getLimit() == 0 ? LIMIT_DEFAULT : request.getLimit();
  }

  /// Returns the kind of listing that contains the items in the requested state.
  ItemReader.Kind list() {
    return switch (state) {
      case WAITING, LEASED -> ItemReader.Kind.READY;
      case SCHEDULED, DELAYED -> ItemReader.Kind.SCHEDULED;
      case RETRYING -> ItemReader.Kind.RETRYING;
      case KEPT -> ItemReader.Kind.KEPT;
      case SUSPENDED -> ItemReader.Kind.SUSPENDED;
    };
  }

  /// Returns the id at which a search of the partition can start, or null to start at its first
  /// row.
  @Nullable ItemId start(PartitionKey partition) {
    return state == State.KEPT && cameAfter != Long.MIN_VALUE
        ? new ItemId(ItemId.of(partition, cameAfter, 0).second(), partition, 0)
        : null;
  }

  boolean isSorted() {
    return !request.getSort().isEmpty();
  }

  /// Sorts the findings of a sorted search, and returns as many as were asked for.
  List<FoundItem> first(List<FoundItem> items) {
    if (state != State.KEPT) {
      return StorageItems.mostAttempts(items, limit());
    }
    Comparator<StorageItem> oldestFirst =
        Comparator.<StorageItem>comparingLong(item -> item.getEndedAt().getSeconds())
            .thenComparingInt(item -> item.getEndedAt().getNanos())
            .thenComparing(StorageItem::getId);
    return items.stream()
        .sorted(Comparator.comparing(FoundItem::getItem, oldestFirst.reversed()))
        .limit(limit())
        .toList();
  }

  /// Whether a row passes `older_than` and `newer_than`.
  private boolean hasAge(ItemHead head) {
    long came = state == State.KEPT ? head.placedAt() : head.createdAt();
    return came <= cameBefore && came >= cameAfter;
  }

  /// Returns whether a partition certainly has no item in the requested state.
  boolean skips(PartitionReport partition) {
    long items =
        switch (state) {
          case WAITING -> partition.waiting();
          case LEASED -> partition.leased();
          case SCHEDULED -> partition.scheduled();
          case KEPT -> partition.chains().kept();
          // The count of suspended items may be too low while a new owner reads them.
          case SUSPENDED -> partition.scheduled() + partition.waiting();
          case RETRYING -> partition.retrying().total();
          case DELAYED -> partition.scheduled() - partition.retrying().scheduled();
        };
    return items == 0 && partition.isComplete();
  }

  /// @param listed an item from the listing that [#list] names
  boolean hasState(ListedItem listed) {
    return switch (listed.phase()) {
      case WAITING -> state == State.WAITING;
      case LEASED, CANCELLING -> state == State.LEASED;
      case DELAYED, DEAD_LETTERING, REDRIVING -> wantsWholeList() || state == State.DELAYED;
      case RETRYING -> wantsWholeList() || state == State.RETRYING;
      case WAITING_FOR_PARTS, WAITING_FOR_SIGNAL, SLEEPING ->
          state == State.SUSPENDED || request.getExclusive()
              ? listed.phase().text().equals(request.getState())
              : wantsWholeList() || state == State.DELAYED;
      case COMPLETED, DEAD, CANCELLED -> state == State.KEPT;
    };
  }

  /// Whether the request asks for all items of its listing that are not leased.
  private boolean wantsWholeList() {
    return state == State.WAITING || state == State.SCHEDULED;
  }

  boolean matches(ListedItem listed) {
    StoredItem item = listed.item();
    ItemExtra extra = item.extra();
    return hasAge(item.head())
        && (state != State.KEPT || outcomes.contains(listed.phase()))
        && fits(request.getKind(), item.content().kind())
        && fits(request.getReference(), item.content().reference())
        && ErrorCause.contains(extra.error(), request.getError())
        && (!request.hasCause() || ErrorCause.matches(request.getCause(), extra.error()))
        && (request.getTenant().isEmpty() || request.getTenant().equals(extra.flow().tenant()))
        && (request.getAncestorTenant().isEmpty()
            || request.getAncestorTenant().equals(extra.ancestorTenant()))
        && (request.getGroup().isEmpty() || request.getGroup().equals(extra.flow().group()))
        && (request.getSchedule().isEmpty()
            || request.getSchedule().equals(extra.headers().get(RunItems.NAME_HEADER)))
        && (texts.isEmpty() || hasTexts(listed));
  }

  private static boolean fits(String filter, String text) {
    return filter.isEmpty() || new NamePattern(filter).matches(text);
  }

  /// Converts a match to its search result.
  ///
  /// @param memory pays for the result
  FoundItem found(int partition, ListedItem item, LongTexts longTexts, Reservation memory) {
    FoundItem found = StorageItems.found(partition, item, longTexts, memory);
    return request.getPreview() ? StorageItems.withPreview(found, item, memory) : found;
  }

  private boolean hasTexts(ListedItem listed) {
    String payload = new String(listed.item().content().payload(), ISO_8859_1);
    String id = listed.id().toString();
    String noted = listed.item().extra().origin();
    String origin = noted.isEmpty() ? id : noted;
    String reference = new String(listed.item().content().reference().getBytes(UTF_8), ISO_8859_1);
    String leaseId = listed.lease() == null ? id : listed.lease().id().toString();
    List<String> names = List.of(id, leaseId, origin, reference);
    return texts.stream()
        .allMatch(
            text -> payload.contains(text) || names.contains(text) || MessageId.isOf(text, origin));
  }
}
