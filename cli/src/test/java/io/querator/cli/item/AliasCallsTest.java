package io.querator.cli.item;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.querator.cli.shell.Format;
import io.querator.cli.shell.Output;
import io.querator.cli.shell.Shell;
import io.querator.client.Call;
import io.querator.client.ClientSettings;
import io.querator.client.LocalCalls;
import io.querator.client.QueratorClient;
import io.querator.client.message.QueueCancelRequest;
import io.querator.client.message.Reply;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class AliasCallsTest {
  private static final class OlderCluster implements LocalCalls {
    @Override
    public <Q extends Message, A extends Message> A call(
        Call<Q, A> call, Q request, Duration timeout) throws RefusedException {
      if (((QueueCancelRequest) request).getAfterOutbox()) {
        throw new RefusedException(
            Reply.newBuilder().setCode(400).putDetails("reason", "too-old").build());
      }
      return call.answer();
    }
  }

  @Test
  void warnsAndContinuesWhileANodeIsTooOld() {
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    Shell shell =
        new Shell(
            Map.of(),
            InputStream.nullInputStream(),
            OutputStream.nullOutputStream(),
            errors,
            false,
            CompletableFuture::new,
            _ -> {});
    ClientSettings settings =
        ClientSettings.builder(List.of(URI.create("http://unused.invalid"))).build();

    try (QueratorClient client = new QueratorClient(settings, new OlderCluster())) {
      AliasCalls calls = new AliasCalls(client, new Output(shell, Format.TABLE));
      calls.send(
          Call.QUEUE_CANCEL,
          after -> QueueCancelRequest.newBuilder().setAfterOutbox(after).build());
      calls.requireOutboxChecked();
    }

    assertThat(errors.toString(UTF_8)).contains("older than 0.6.0", "outbox");
  }
}
