package io.querator.sdk;

final class TypeScriptChecksIT extends SdkChecks {
  TypeScriptChecksIT() {
    super(Toolchain.TYPESCRIPT);
  }
}
