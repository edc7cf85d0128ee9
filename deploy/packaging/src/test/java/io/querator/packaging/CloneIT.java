package io.querator.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.querator.storage.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/// `git clone URL && ./querator`, and a program with the client's Maven artifact that calls it.
@Tag("packages")
@ResourceLock("packages")
final class CloneIT {
  @TempDir private static Path directory;
  @AutoClose private static Shell shell;

  @BeforeAll
  static void cloneAndStart() throws IOException {
    shell = new Shell(directory);
    shell.run(
        "git clone \"file://$ROOT\" querator && cd querator",
        "export PATH=\"$PWD:$PATH\" QUERATOR_LISTEN=127.0.0.1:" + TestPorts.reserve(),
        "export QUERATOR_ENDPOINT=http://$QUERATOR_LISTEN",
        "./querator &",
        "./querator queues --timeout 3m",
        "cd ..");
  }

  @Test
  void doesTheMainJob() {
    MainJob.produce(shell);
    MainJob.work(shell);
  }

  @Test
  void theClientNeedsNothingButItsRepository() throws IOException {
    shell.run(
        "cp -R \"$ROOT/deploy/packaging/src/test/resources/consumer\" .",
        "querator queues create greetings",
        "mvn -B -q -f consumer \"-Dmaven.repo.local=$PWD/repository\" -Dquerator.version="
            + Built.version()
            + " dependency:copy-dependencies");

    assertThat(
            shell.run(
                "\"$JAVA_HOME/bin/java\" -cp 'consumer/target/dependency/*' consumer/Greetings.java $QUERATOR_ENDPOINT"))
        .contains("hello, world");
    assertThat(entries("sources")).contains("client/QueratorClient.java", "message/QueueInfo.java");
    assertThat(entries("javadoc")).contains("client/QueratorClient.html");
  }

  private static String entries(String classifier) {
    return shell.run(
        "\"$JAVA_HOME/bin/jar\" tf \"$ROOT\"/target/packages/maven/io/querator/querator-client/*/*-"
            + classifier
            + ".jar");
  }
}
