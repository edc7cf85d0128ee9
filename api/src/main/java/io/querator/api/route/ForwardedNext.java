package io.querator.api.route;

import com.google.protobuf.UnknownFieldSet;
import io.querator.api.Forwarded;
import io.querator.api.ReplyException;
import io.querator.api.RequestContext;
import io.querator.api.field.Timestamps;
import io.querator.api.route.Forwarding.Forward;
import io.querator.client.GoDuration;
import io.querator.client.message.QueueLeaseItem;
import io.querator.client.message.QueueLeaseResponse;
import io.querator.cluster.NodeId;
import io.querator.queue.ItemId;
import io.querator.queue.LeaseCommand.GiveBack;
import io.querator.queue.waiting.LeaseAnswer;
import io.querator.service.ServedQueue;
import io.querator.service.lease.ForwardedLeases;
import io.querator.service.lease.LeaseTicket;
import io.querator.storage.Micros;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Makes a forwarded `queue.next` one of the [ForwardedLeases], so that it is withdrawn if its
/// answer is lost. Thread-safe.
///
/// The nodes exchange the messages of the public API, which have no fields for that. The
/// [LeaseTicket] is therefore sent as the idempotency key, which `queue.next` does not otherwise
/// use. The answer names the lease in two undeclared fields, which the forwarding node removes.
///
/// @param clock the node's monotonic clock
public record ForwardedNext(ForwardedLeases leases, Forwarding forwarding, InstantSource clock) {
  private static final String TICKET_PREFIX = "lease-ticket:";
  private static final Pattern TICKET =
      Pattern.compile(TICKET_PREFIX + "\\d{1,18}(,\\d{1,18}){0,99}");

  /// The field numbers of [LeaseAnswer.Leased#lease] and [ForwardedLeases#lasts] in the answer.
  private static final int LEASE_FIELD = 10_000;

  private static final int LASTS_FIELD = 10_001;

  /// The owner gets at least this much time, so that completions outlast a slow commit.
  private static final Duration TIMEOUT_MIN = Duration.ofSeconds(10);

  /// The time from the call's timeout until its withdrawal has taken effect.
  private static final Duration WITHDRAWAL = Forwarded.MARGIN.plusSeconds(1);

  /// The owner's `lease_left` is corrected if the call has taken longer than this.
  private static final long SLOW_MICROS = 50_000;

  // The forwarding node

  /// Forwards the call, and returns the owner's answer without its items if their lease has run
  /// out.
  public QueueLeaseResponse send(
      ServedQueue queue, NodeId owner, Forward<QueueLeaseResponse> call) {
    Duration leaseTimeout = queue.settings().leaseTimeout();
    Duration timeout = timeout(call.timeout(), leaseTimeout);
    long sentAt = now();
    try (ForwardedLeases.Request request = leases.begin(owner, leaseTimeout)) {
      QueueLeaseResponse answer =
          forward(owner, call.with(timeout, key(request.ticket())), request);
      if (answer.getItemsCount() == 0) {
        return answer;
      }
      GiveBack lease = giveBack(answer);
      long endsAt = request.endsAt(field(answer, LASTS_FIELD));
      QueueLeaseResponse.Builder delivered =
          answer.toBuilder().setUnknownFields(UnknownFieldSet.getDefaultInstance());
      long now = now();
      if (endsAt <= now) {
        queue.giveBack(lease);
        return delivered.clearItems().build();
      }
      call.context().giveBackIfUnanswered(queue, lease);
      if (now - sentAt > SLOW_MICROS) {
        String left = GoDuration.format(Micros.duration(endsAt - now));
        delivered.getItemsBuilderList().forEach(item -> item.setLeaseLeft(left));
      }
      return delivered.build();
    }
  }

  /// Shortens the timeout if that lets a request whose answer is lost silently be withdrawn before
  /// its lease runs out.
  private static Duration timeout(Duration usual, Duration leaseTimeout) {
    Duration shorter = Collections.max(List.of(TIMEOUT_MIN, leaseTimeout.dividedBy(2)));
    boolean helps = shorter.plus(WITHDRAWAL).compareTo(leaseTimeout) < 0;
    return helps && shorter.compareTo(usual) < 0 ? shorter : usual;
  }

  private QueueLeaseResponse forward(
      NodeId owner, Forward<QueueLeaseResponse> call, ForwardedLeases.Request request) {
    try {
      QueueLeaseResponse answer = forwarding.forward(owner, call);
      request.answered();
      return answer;
    } catch (ReplyException e) {
      if (!e.mayHaveRun()) {
        request.answered();
      }
      throw e;
    }
  }

  private static String key(LeaseTicket ticket) {
    StringBuilder key = new StringBuilder(TICKET_PREFIX).append(ticket.number());
    ticket.answered().forEach(number -> key.append(',').append(number));
    return key.toString();
  }

  private static GiveBack giveBack(QueueLeaseResponse answer) {
    List<QueueLeaseItem> items = answer.getItemsList();
    return new GiveBack(
        items.stream().map(item -> ItemId.parse(item.getId())).toList(),
        field(answer, LEASE_FIELD),
        Timestamps.micros("lease_deadline", items.getFirst().getLeaseDeadline()));
  }

  /// Returns 0 if the answer lacks the field.
  private static long field(QueueLeaseResponse answer, int number) {
    List<Long> values = answer.getUnknownFields().getField(number).getVarintList();
    return values.isEmpty() ? 0 : values.getFirst();
  }

  // The owner

  /// Begins to execute a call, which may have been forwarded.
  public Received receive(RequestContext context) {
    return new Received(leases, context, ticket(context), now());
  }

  private static @Nullable LeaseTicket ticket(RequestContext context) {
    String key = context.idempotencyKey();
    // Previous release: its nodes pass on the client's own key, or none.
    if (context.caller().forwarded() == null || key == null || !TICKET.matcher(key).matches()) {
      return null;
    }
    List<Long> numbers =
        Arrays.stream(key.substring(TICKET_PREFIX.length()).split(",", -1))
            .map(Long::valueOf)
            .toList();
    return new LeaseTicket(numbers.getFirst(), numbers.subList(1, numbers.size()));
  }

  /// A call that the owner is executing.
  ///
  /// @param ticket null unless another node has sent the call, and can withdraw it
  public record Received(
      ForwardedLeases leases,
      RequestContext context,
      @Nullable LeaseTicket ticket,
      long arrivedAt) {
    /// See [ForwardedLeases#grant].
    public LeaseAnswer grant(ServedQueue queue, LeaseAnswer answer) {
      return ticket == null
          ? answer
          : leases.grant(new NodeId(context.caller().name()), ticket, queue, answer);
    }

    /// Names `leased` in the answer, if the answer is for another node.
    public void describe(LeaseAnswer.Leased leased, QueueLeaseResponse.Builder answer) {
      if (ticket != null) {
        answer.setUnknownFields(
            UnknownFieldSet.newBuilder()
                .addField(LEASE_FIELD, varint(leased.lease()))
                .addField(LASTS_FIELD, varint(ForwardedLeases.lasts(leased, arrivedAt)))
                .build());
      }
    }

    private static UnknownFieldSet.Field varint(long value) {
      return UnknownFieldSet.Field.newBuilder().addVarint(value).build();
    }
  }

  private long now() {
    return Micros.of(clock.instant());
  }
}
