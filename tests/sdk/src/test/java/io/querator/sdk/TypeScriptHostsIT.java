package io.querator.sdk;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The TypeScript SDK in a CommonJS project and in NestJS. [InstalledIT] covers ES modules.
@Tag("long")
final class TypeScriptHostsIT {
  @Test
  void theCommonJsExampleRunsFromAnInstalledPackage(@TempDir Path directory) throws Exception {
    Script.run(
        "commonjs-example",
        Map.of("QUERATOR_COMMAND", Nodes.command(directory)),
        "node",
        Toolchain.TYPESCRIPT.file("test/commonjs-example.js"));
  }

  @Test
  void theNestJsExampleRunsFromAnInstalledPackage(@TempDir Path directory) throws Exception {
    Script.run(
        "nestjs-example",
        Map.of("QUERATOR_COMMAND", Nodes.command(directory)),
        "node",
        Toolchain.TYPESCRIPT.file("test/nestjs-example.js"));
  }
}
