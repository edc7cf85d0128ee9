package io.querator.client;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(
    packages = "io.querator.client",
    importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("slow")
class ArchitectureTest {
  @ArchTest
  static final ArchRule USES_THE_JDK_PROTOBUF_AND_HTTPCORE_ALONE =
      classes()
          .that()
          .resideInAnyPackage(
              "io.querator.client", "io.querator.client.http", "io.querator.client.release")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              "io.querator.client",
              "io.querator.client.http",
              "io.querator.client.message",
              "io.querator.client.release",
              "io.querator.client.text",
              "com.google.protobuf..",
              "org.apache.hc.core5..",
              "org.jspecify.annotations..",
              "java..",
              "javax.crypto..",
              "javax.net.ssl..");

  @ArchTest
  static final ArchRule WORK_NEEDS_JACKSON_FOR_JSON_ALONE =
      classes()
          .that()
          .resideInAnyPackage("io.querator.client.work", "io.querator.client.task")
          .and()
          .haveNameNotMatching(".*\\.(Json[A-Za-z]*|Tasks)(\\$.*)?")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              "io.querator.client..",
              "com.google.protobuf..",
              "io.opentelemetry.api..",
              "io.opentelemetry.context..",
              "org.jspecify.annotations..",
              "java..",
              "com.sun.net.httpserver",
              "sun.misc");

  @ArchTest
  static final ArchRule ITS_MESSAGES_KNOW_NOTHING_ELSE =
      classes()
          .that()
          .resideInAPackage("io.querator.client.message..")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              "io.querator.client.message..", "com.google.protobuf..", "java..", "javax.net.ssl..");
}
