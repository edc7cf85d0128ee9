package io.querator.client;

import com.google.protobuf.Message;
import io.querator.client.message.Push;
import io.querator.client.message.QueueRedriveResponse;
import io.querator.client.message.QueuesPutResponse;
import io.querator.client.message.Reply;
import io.querator.client.message.Schedule;
import java.util.List;

/// The warnings in the responses of successful calls.
final class Warnings {
  private Warnings() {}

  static List<String> in(Message answer) {
    if (answer instanceof Reply reply) {
      return reply.getWarningsList();
    }
    if (answer instanceof QueuesPutResponse put) {
      return put.getWarningsList();
    }
    if (answer instanceof QueueRedriveResponse redrive) {
      return redrive.getWarningsList();
    }
    if (answer instanceof Push push) {
      return push.getWarningsList();
    }
    return answer instanceof Schedule schedule ? schedule.getWarningsList() : List.of();
  }

  static void log(String warning) {
    System.getLogger(QueratorClient.class.getName()).log(System.Logger.Level.WARNING, warning);
  }
}
