package io.querator.client;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaModifier.PROTECTED;
import static com.tngtech.archunit.core.domain.JavaModifier.PUBLIC;
import static com.tngtech.archunit.core.domain.properties.HasModifiers.Predicates.modifier;
import static com.tngtech.archunit.lang.conditions.ArchConditions.be;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMembers;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.querator.client.work.Internals;
import io.querator.client.work.TaskWiring;

@AnalyzeClasses(
    packages = "io.querator.client",
    importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("slow")
class ArchitectureTest {
  private static final String INTERNAL = "io.querator.client.internal..";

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
          .resideInAnyPackage("io.querator.client.work", "io.querator.client.task", INTERNAL)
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

  /// [Internals] and [TaskWiring] are the bridges between the packages, and say so.
  @ArchTest
  static final ArchRule THE_API_NAMES_NO_INTERNAL_TYPE =
      noMembers()
          .that(modifier(PUBLIC).or(modifier(PROTECTED)))
          .and()
          .areDeclaredInClassesThat(
              not(resideInAPackage(INTERNAL).or(belongToAnyOf(Internals.class, TaskWiring.class)))
                  .and(modifier(PUBLIC)))
          .should(
              be(
                  DescribedPredicate.<JavaMember>describe(
                      "declared with an internal type",
                      member ->
                          member.getAllInvolvedRawTypes().stream()
                              .anyMatch(resideInAPackage(INTERNAL)))));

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
