package io.querator.cluster.atomix;

import io.atomix.cluster.MemberId;
import io.atomix.cluster.messaging.ClusterCommunicationService;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.partition.impl.RaftServerCommunicator;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.protocol.ConfigureRequest;
import io.atomix.protocols.raft.protocol.ConfigureResponse;
import io.atomix.protocols.raft.protocol.PollRequest;
import io.atomix.protocols.raft.protocol.PollResponse;
import io.atomix.utils.serializer.Serializer;
import java.net.ConnectException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;

/// Raft's messages as Atomix has them, but that a seed takes nothing for agreed on which its leader
/// has not compared, and that a leader learns of seeds that may have lost their logs.
///
/// Each append names the entry before those that it brings. A leader that has thrown that one away
/// gives it term 0, and Atomix compares nothing then. Where entries come, they take the place of
/// the seed's whole log, after a snapshot of what is before them. Where none come, as in a
/// heartbeat, all that the seed has up to there would count as committed: also what it wrote while
/// it led and nobody heard it.
final class Appends extends RaftServerCommunicator {
  private final Polls polls;
  private final LongSupplier term;
  private final Consumer<MemberId> forgetful;
  private final ObjLongConsumer<MemberId> answered;

  /// Where each seed's log ended when it last answered.
  private final Map<MemberId, Long> ends = new ConcurrentHashMap<>();

  private volatile Function<AppendRequest, CompletableFuture<AppendResponse>> appendHandler =
      _ -> CompletableFuture.failedFuture(new ConnectException("this seed is starting"));

  /// @param term the one that this seed is in
  /// @param forgetful told of each seed that may have lost its log: one that did not answer an
  ///   append, or whose log ends earlier than before
  /// @param answered told of each seed that has answered an append, and when that was sent, in
  ///   milliseconds since 1970
  Appends(
      String group,
      ClusterCommunicationService messages,
      Polls polls,
      LongSupplier term,
      Consumer<MemberId> forgetful,
      ObjLongConsumer<MemberId> answered) {
    super(group, Serializer.using(RaftNamespaces.RAFT_PROTOCOL), messages);
    this.polls = polls;
    this.term = term;
    this.forgetful = forgetful;
    this.answered = answered;
  }

  /// Never ends if its term has. A leader counts the appends that are under way from 0 again in
  /// each term, and sends the next at 0: after a late answer, at -1, that seed would get nothing
  /// more.
  @Override
  public CompletableFuture<AppendResponse> append(MemberId to, AppendRequest request) {
    long sentAt = System.currentTimeMillis();
    CompletableFuture<AppendResponse> sent = super.append(to, request);
    return sent.handle(
            (answer, failure) -> {
              if (failure != null || endsEarlier(to, answer.lastLogIndex())) {
                forgetful.accept(to);
              } else {
                answered.accept(to, sentAt);
              }
              return request.term() == term.getAsLong();
            })
        .thenCompose(inTime -> inTime ? sent : new CompletableFuture<>());
  }

  private boolean endsEarlier(MemberId seed, long end) {
    Long before = ends.put(seed, end);
    return before != null && end < before;
  }

  @Override
  public void registerAppendHandler(
      Function<AppendRequest, CompletableFuture<AppendResponse>> handler) {
    appendHandler = handler;
    super.registerAppendHandler(request -> handler.apply(compared(request)));
  }

  @Override
  public CompletableFuture<PollResponse> poll(MemberId to, PollRequest request) {
    return polls.send(request, own -> super.poll(to, own));
  }

  @Override
  public void registerPollHandler(Function<PollRequest, CompletableFuture<PollResponse>> handler) {
    super.registerPollHandler(request -> polls.receive(request, handler));
  }

  /// A new leader's first message is its configuration. Atomix takes the term of that, but not the
  /// role: who led before would lead on, in the other one's term. A heartbeat makes it follow.
  @Override
  public void registerConfigureHandler(
      Function<ConfigureRequest, CompletableFuture<ConfigureResponse>> handler) {
    super.registerConfigureHandler(request ->
        appendHandler
            .apply(heartbeat(request.term(), request.leader(), 0))
            .thenCompose(_ -> handler.apply(request)));
  }

  /// A heartbeat that compares nothing says so: it goes back to the beginning of the log. The
  /// answer then claims no more, and the leader goes on with a snapshot or entries.
  private static AppendRequest compared(AppendRequest request) {
    if (request.prevLogTerm() != 0 || !request.entries().isEmpty()) {
      return request;
    }
    return heartbeat(request.term(), request.leader(), request.commitIndex());
  }

  private static AppendRequest heartbeat(long term, MemberId leader, long commitIndex) {
    return AppendRequest.builder()
        .withTerm(term)
        .withLeader(leader)
        .withPrevLogIndex(0)
        .withPrevLogTerm(0)
        .withEntries(List.of())
        .withCommitIndex(commitIndex)
        .build();
  }
}
