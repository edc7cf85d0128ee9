package io.querator.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.client.Permission;
import io.querator.node.api.TestNode.Answer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// While `anonymous` is bound to the role `Admin`, a caller without an API key has full access.
@Timeout(60)
class AnonymousAdminTest {
  private static final String QUEUE =
      "{'queue_name':'%s','namespace':'%s','lease_timeout':'1m','expire_timeout':'24h','requested_partitions':1}";

  private final TestNode node = new TestNode(new AdminKey());

  @BeforeEach
  void openTheDoor() {
    Answer bound =
        with(AdminKey.TEXT, "/v1/rolebindings.create", binding("_system", "Admin", "anonymous"));
    assertThat(bound.status()).isEqualTo(200);
  }

  @AfterEach
  void close() {
    node.close();
  }

  private Answer with(String key, String path, String json) {
    return node.postWith(path, json, "Authorization", "Bearer " + key, "Accept", "*/*");
  }

  private JsonNode ok(String path, String json) {
    Answer answer = node.post(path, json);
    assertThat(answer.status()).as("%s", answer).isEqualTo(200);
    return answer.body();
  }

  private static String binding(String namespace, String role, String user) {
    return "{'namespace':'%s','role_name':'%s','user_id':'%s'}".formatted(namespace, role, user);
  }

  /// A key of a new user, to whom a role is bound.
  private String keyOfUser(String name, String namespace, String role) {
    String user = ok("/v1/users.create", "{'username':'" + name + "'}").path("id").asText();
    ok("/v1/rolebindings.create", binding(namespace, role, user));
    return ok("/v1/apikeys.create", "{'user_id':'" + user + "'}").path("key").asText();
  }

  private List<String> listed(String path, String json, String field) {
    return ok(path, json).path("items").findValuesAsText(field);
  }

  @Test
  void showsWhatIsThereFromTheStart() {
    assertThat(listed("/v1/namespaces.list", "{}", "name")).containsExactly("_system");
    assertThat(listed("/v1/users.list", "{}", "id")).containsExactly("anonymous");
    assertThat(listed("/v1/rolebindings.list", "{}", "user_id")).containsExactly("anonymous");

    JsonNode roles = ok("/v1/roles.list", "{'namespace':'_system'}").path("items");
    assertThat(roles.findValuesAsText("name"))
        .containsExactlyInAnyOrder("Admin", "NamespaceOwner", "PublicViewer");
    assertThat(roles.path(0).path("permissions"))
        .extracting(JsonNode::asText)
        .containsExactlyElementsOf(Stream.of(Permission.values()).map(Permission::text).toList());
  }

  @Test
  void keepsATenantToItsNamespace() {
    ok("/v1/namespaces.create", "{'name':'a'}");
    ok("/v1/namespaces.create", "{'name':'b'}");
    ok("/v1/queues.create", QUEUE.formatted("q-b", "b"));
    String tenant = keyOfUser("ada", "a", "NamespaceOwner");

    assertThat(with(tenant, "/v1/queues.create", QUEUE.formatted("q-a", "a")).status())
        .isEqualTo(200);
    assertThat(with(tenant, "/v1/queues.create", QUEUE.formatted("q-c", "b")).status())
        .isEqualTo(403);
    assertThat(with(tenant, "/v1/queues.list", "{'namespace':'a'}").body().path("items"))
        .hasSize(1);
    assertThat(with(tenant, "/v1/queues.list", "{'namespace':'b'}").status()).isEqualTo(403);
    assertThat(with(tenant, "/v1/queues.list", "{}").status()).isEqualTo(403);
    assertThat(listed("/v1/queues.list", "{}", "queue_name")).isEmpty();
    assertThat(listed("/v1/queues.list", "{'namespace':'b'}", "queue_name")).containsExactly("q-b");
  }

  @Test
  void closesTheDoorWithTheBinding() {
    String admin = keyOfUser("ada", "_system", "Admin");
    String viewer = keyOfUser("bob", "_system", "PublicViewer");

    Answer closed = with(admin, "/v1/rolebindings.delete", binding("", "Admin", "anonymous"));

    assertThat(closed.status()).isEqualTo(200);
    assertThat(node.post("/v1/namespaces.list", "{}").status()).isEqualTo(403);
    assertThat(with(viewer, "/v1/namespaces.list", "{}").status()).isEqualTo(403);
    assertThat(with(admin, "/v1/namespaces.list", "{}").status()).isEqualTo(200);
  }

  @Test
  void marksKeysAsTheirMakerWants() {
    ok("/v1/namespaces.create", "{'name':'shop','api_key_tag':'web'}");
    String key = "{'permissions':['queue.list'],'namespace_scope':'%s','key_tag':'%s'}";

    assertThat(prefix(key.formatted("shop", "ci"))).startsWith("qtr-ci-");
    assertThat(prefix(key.formatted("shop", ""))).startsWith("qtr-web-");
    assertThat(prefix("{'permissions':['queue.list']}")).startsWith("qtr-live-");
  }

  private String prefix(String request) {
    return ok("/v1/apikeys.create", request).path("prefix").asText();
  }
}
