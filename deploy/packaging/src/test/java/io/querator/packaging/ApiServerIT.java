package io.querator.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Installs the chart into Kubernetes' own API server, which checks every manifest. No pod runs.
@Tag("long")
final class ApiServerIT {
  private static final String INSTALL =
      "helm upgrade --install --no-hooks querator" + Release.CHART;

  @TempDir private static Path directory;
  @AutoClose private static Shell shell;

  @BeforeAll
  static void startServer() throws IOException {
    shell = new Shell(directory);
    ApiServer.start(shell);
  }

  @Test
  void takesEverythingThatCanBeSwitchedOn() {
    assertThat(shell.run(INSTALL + Release.EVERYTHING + "-n everything --create-namespace"))
        .contains("https://querator.everything.svc:443")
        .doesNotContainIgnoringCase("warning");
  }

  @Test
  void kubeconformFindsNothingByItsSchemas() {
    shell.assumeInstalled("kubeconform", "jq");
    String check =
        " | kubeconform -strict -summary -schema-location \"$PWD/schemas/{{.ResourceKind}}-{{.ResourceAPIVersion}}.json\"";
    shell.repeat("api /openapi/v2 >openapi.json");
    shell.run("sh \"$ROOT/deploy/packaging/src/test/resources/schemas.sh\" <openapi.json");

    assertThat(shell.run(Release.UPGRADE_TEMPLATE + Release.EVERYTHING + check))
        .containsPattern("Valid: [1-9]\\d+, Invalid: 0, Errors: 0, Skipped: 0");
    assertThat(
            shell.refused(
                Release.TEMPLATE
                    + "-s templates/statefulset.yaml --set dnsConfig.misspelt=1"
                    + check))
        .contains("misspelt", "Invalid: 1");
  }

  @Test
  void podsMeetTheRestrictedSecurityStandard() {
    shell.run(
        """
        api /api/v1/namespaces -d 'metadata: {name: strict, labels: {pod-security.kubernetes.io/enforce: restricted}}'\
        """);

    assertThat(shell.run(INSTALL + "-n strict")).doesNotContain("PodSecurity");
    shell.run("kubectl -n strict create serviceaccount default");
    for (String hook : List.of("tests/round-trip", "check-config")) {
      shell.run(
          Release.UPGRADE_TEMPLATE
              + "-n strict -s templates/%s.yaml | api /api/v1/namespaces/strict/pods --data-binary @-"
                  .formatted(hook));
    }
    assertThat(shell.run(INSTALL + "-n strict --set securityContext.allowPrivilegeEscalation=true"))
        .contains("PodSecurity");
  }

  @Test
  void seedsChangeOnlyWhileNoNodeRuns() {
    String five = INSTALL + "--set replicaCount=5,cluster.seeds=5";
    shell.run(INSTALL);

    assertThat(shell.refused(five)).contains("cannot change from 3 seeds");
    shell.run(INSTALL + "--set replicaCount=0", five);
  }

  @Test
  void takesTheWorkersOfTheExamples() {
    assertThat(
            shell.run(
                "api /apis/apps/v1/namespaces/default/deployments --data-binary \"@$ROOT/deploy/keda/worker.yaml\""))
        .as("the variable that both the command line and the SDKs read")
        .contains("\"QUERATOR_URL\"");
  }
}
