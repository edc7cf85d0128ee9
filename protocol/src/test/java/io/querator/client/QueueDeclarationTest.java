package io.querator.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.client.message.QueueFlow;
import io.querator.client.message.QueueInfo;
import io.querator.client.message.QueueTenant;
import io.querator.client.message.QueuesPutRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class QueueDeclarationTest {
  private static QueueTenant tenant(String name, int maxLeased) {
    return QueueTenant.newBuilder().setName(name).setMaxLeased(maxLeased).build();
  }

  private static QueueTenant paused(String name, int maxLeased) {
    return tenant(name, maxLeased).toBuilder().setPaused(true).build();
  }

  private static QueueFlow flow(QueueTenant... tenants) {
    return QueueFlow.newBuilder().addAllTenants(List.of(tenants)).build();
  }

  private static QueueInfo changes(QueuesPutRequest.Builder request) {
    return new QueueDeclaration(request.build()).changes();
  }

  @Test
  void keepsThePausesOfTenantsUnlessTheRequestSetsThem() {
    QueueFlow stored =
        flow(paused("listed", 9), paused("unlisted", 9), paused("resumed", 9), tenant("gone", 9));
    QueueTenant resumed = tenant("resumed", 2).toBuilder().setPaused(false).build();
    QueueFlow given = flow(tenant("listed", 1), resumed, tenant("", 3));

    QueueFlow after = QueueDeclaration.withPauses(given, stored);

    assertThat(after)
        .isEqualTo(
            flow(paused("listed", 1), tenant("resumed", 2), tenant("", 3), paused("unlisted", 3)));
    assertThat(QueueDeclaration.withPauses(given, after)).isEqualTo(after);
  }

  @Test
  void removesTheLimitOnAttemptsWithTheDeadLetterQueue() {
    var request = QueuesPutRequest.newBuilder();

    assertThat(changes(request).hasMaxAttempts()).isFalse();
    assertThat(changes(request.setDeadQueue("")))
        .isEqualTo(QueueInfo.newBuilder().setDeadQueue("").setMaxAttempts(0).build());
    assertThat(changes(request.setMaxAttempts(3)).getMaxAttempts()).isEqualTo(3);
  }
}
