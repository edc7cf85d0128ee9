package io.querator.node.contract.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.client.AwsAccessKeyId;
import io.querator.node.contract.Answer;
import io.querator.node.contract.ApiClient;
import io.querator.node.contract.TestServer;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/// Sends SQS requests that the signer of the AWS SDK has signed.
record SqsSigner(TestServer server, String accessKeyId, String secret) {
  static SqsSigner of(TestServer server, String apiKey) {
    return new SqsSigner(server, AwsAccessKeyId.of(apiKey).text(), apiKey);
  }

  /// @param json in which `'` stands for `"`
  Answer json(String action, String json) {
    return ApiClient.join(jsonLater(action, json));
  }

  CompletableFuture<Answer> jsonLater(String action, String json) {
    String body = json.replace('\'', '"');
    return post("/", body, jsonHeaders(action, body));
  }

  /// Returns the names and values of the headers of a signed JSON request.
  String[] jsonHeaders(String action, String body) {
    return jsonHeaders(action, body, Map.of());
  }

  /// @param more further headers to sign
  String[] jsonHeaders(String action, String body, Map<String, String> more) {
    SdkHttpRequest.Builder request =
        request(SdkHttpMethod.POST, "/")
            .putHeader("Content-Type", "application/x-amz-json-1.0")
            .putHeader("X-Amz-Target", "AmazonSQS." + action);
    more.forEach(request::putHeader);
    return sign(request, body);
  }

  Answer form(String path, String form) {
    return post(path, form, "application/x-www-form-urlencoded");
  }

  Answer post(String target, String body, String contentType) {
    SdkHttpRequest.Builder request =
        request(SdkHttpMethod.POST, target).putHeader("Content-Type", contentType);
    return ApiClient.join(post(target, body, sign(request, body)));
  }

  /// @param target a path with a query string
  Answer get(String target) {
    return server.api().get(target, sign(request(SdkHttpMethod.GET, target), ""));
  }

  private SdkHttpRequest.Builder request(SdkHttpMethod method, String target) {
    return SdkHttpRequest.builder().method(method).uri(URI.create(server.uri() + target));
  }

  private String[] sign(SdkHttpRequest.Builder request, String body) {
    return AwsV4HttpSigner.create()
        .sign(signing ->
            signing
                .identity(AwsCredentialsIdentity.create(accessKeyId, secret))
                .request(request.build())
                .payload(ContentStreamProvider.fromUtf8String(body))
                .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "sqs")
                .putProperty(AwsV4HttpSigner.REGION_NAME, "eu-west-1"))
        .request()
        .headers()
        .entrySet()
        .stream()
        .flatMap(
            header -> Stream.of(header.getKey(), ApiClient.inUtf8(header.getValue().getFirst())))
        .toArray(String[]::new);
  }

  private CompletableFuture<Answer> post(String path, String body, String[] headers) {
    return server.api().exchangeLater("POST", path, body.getBytes(UTF_8), headers);
  }
}
