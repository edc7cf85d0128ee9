package io.querator.packaging;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.querator.release.LastRelease;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/// What the chart gives to its containers.
record Release(Yaml manifests) {
  static final String ADMIN_KEY = "qtr-admin-" + "0123456789abcdef".repeat(4);
  static final String CHART =
      " \"$ROOT/deploy/helm\" -f \"$ROOT/deploy/helm/ci/default-values.yaml\" ";
  static final String EVERYTHING = " -f \"$ROOT/deploy/helm/ci/everything-values.yaml\" ";
  static final String TEMPLATE = "helm template querator -n default" + CHART;
  static final String UPGRADE_TEMPLATE = TEMPLATE + "--is-upgrade ";

  /// Unpacks the chart of the last release, and returns the arguments with which Helm installs it.
  static String releasedChart(Shell shell) throws IOException {
    String commit = LastRelease.of(Shell.ROOT).commit();
    assumeTrue(
        shell.run("git -C \"$ROOT\" cat-file -t " + commit + " || true").equals("commit"),
        "this clone lacks the commit " + commit + "; run git fetch --unshallow");
    shell.run(
        "mkdir %1$s && git -C \"$ROOT\" archive %1$s:deploy/helm | tar -x -C %1$s"
            .formatted(commit));
    return " ./%1$s -f %1$s/ci/default-values.yaml ".formatted(commit);
  }

  static Release render(Shell shell, String flags) {
    return new Release(Yaml.parse(shell.run(TEMPLATE + flags)));
  }

  String settingsFile() {
    return manifests.kind("StatefulSet").findPath("querator/settings").asText();
  }

  JsonNode node() {
    return manifests.kind("StatefulSet").at("/spec/template/spec/containers/0");
  }

  JsonNode test() {
    return manifests.named("querator-test").at("/spec/containers/0");
  }

  /// The variables of a container, as Kubernetes fills them in.
  ///
  /// @param sources entries of Secrets by their keys, fields of the pod by their paths
  static Map<String, String> environment(JsonNode container, Map<String, String> sources) {
    Map<String, String> environment = new HashMap<>();
    for (JsonNode variable : container.path("env")) {
      String source =
          variable.at("/valueFrom/secretKeyRef/key").asText()
              + variable.at("/valueFrom/fieldRef/fieldPath").asText();
      String value = variable.path("value").asText();
      for (Map.Entry<String, String> earlier : environment.entrySet()) {
        value = value.replace("$(" + earlier.getKey() + ")", earlier.getValue());
      }
      environment.put(
          variable.path("name").asText(),
          source.isEmpty() ? value : requireNonNull(sources.get(source), source));
    }
    return environment;
  }
}
