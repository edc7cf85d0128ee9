package io.querator.access;

import io.querator.client.ReplyCode;
import io.querator.client.message.Reply;
import java.util.List;

/// The result of evaluating a call that was not rejected.
///
/// @param edits the edits to store, in order, or none if nothing changes. After a failure, a
///   database may keep only the first few
/// @param answer the response to send once the edits are stored
record Decision<A>(List<Edit> edits, A answer) {
  private static final Reply DONE = Reply.newBuilder().setCode(ReplyCode.OK.code()).build();

  Decision {
    edits = List.copyOf(edits);
  }

  static Decision<Reply> done(List<Edit> edits) {
    return new Decision<>(edits, DONE);
  }

  static Decision<Reply> done(Edit edit) {
    return done(List.of(edit));
  }

  static <A> Decision<A> of(AccessRecord added, A answer) {
    return new Decision<>(List.of(Edit.put(added)), answer);
  }
}
