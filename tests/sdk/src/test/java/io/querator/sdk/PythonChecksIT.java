package io.querator.sdk;

final class PythonChecksIT extends SdkChecks {
  PythonChecksIT() {
    super(Toolchain.PYTHON);
  }
}
