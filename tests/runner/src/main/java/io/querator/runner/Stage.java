package io.querator.runner;

import java.util.List;
import java.util.Locale;

/// One command of a test run. The profiles are defined in `pom.xml`.
enum Stage {
  /// The browser's driver, MySQL and MariaDB are 400 MB that these tests do not use.
  CORE(
      "mvn verify --also-make --projects tests/storage,tests/server -Dquerator.kills=1"
          + " -P core,!error-prone,!format,!browser,!test-databases-linux-amd64"),

  /// The linters, and the tests that have none of the tags below. They use the bundled MySQL 8.0,
  /// which is the oldest supported version, whereas the long tests use the installed MySQL.
  REGULAR("env -u QUERATOR_TEST_MYSQLD mvn verify -P extended,sbom"),

  COMPATIBILITY("bin/check-compatibility"),
  CHAOS(alone("chaos")),

  /// Most of these tests wait, so two modules and several of their classes run at once, as in the
  /// regular stage. The classes that are tagged `timed` run after the others of their module.
  LONG(tagged("long") + " -DexcludedGroups=packages,soak"),

  /// The short chaos runs. Beside other tests, they would meet failures that they have not planned.
  FAULTS(alone("faults")),

  PACKAGES("deploy/packaging/test -Dintegration-test.tags=packages"),
  SOAK(aloneForHours("soak")),
  MEASUREMENT(aloneForHours("measurement"));

  /// The stages that run only the tests which have the stage's label as a tag.
  static final List<Stage> TAGGED = List.of(CHAOS, LONG, FAULTS, PACKAGES, SOAK, MEASUREMENT);

  private final String command;

  Stage(String command) {
    this.command = command;
  }

  /// The regular stage has already checked the format and made the startup caches.
  private static String tagged(String tag) {
    return "mvn verify -P long,!format -Dmaven.antrun.skip"
        + " -Dgroups=%1$s -Dintegration-test.tags=%1$s".formatted(tag);
  }

  private static String alone(String tag) {
    return tagged(tag) + " --threads 1 -Dintegration-test.processes=1";
  }

  private static String aloneForHours(String tag) {
    return alone(tag) + " -Dtest.timeout=4h -Dtest.process.seconds=43200";
  }

  List<String> command() {
    return List.of(command.split(" "));
  }

  String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Whether the class can have tests of this stage. JUnit decides for each of its tests.
  boolean mayRun(TestClass test) {
    return this == REGULAR || test.tags().contains(label());
  }

  /// Whether the class certainly has tests of this stage.
  boolean mustRun(TestClass test) {
    return this == REGULAR ? TAGGED.stream().noneMatch(stage -> stage.mayRun(test)) : mayRun(test);
  }
}
