package io.querator.node;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleName;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.querator.access.AccessRefusal;
import io.querator.access.Rights;
import io.querator.api.Caller;
import io.querator.api.admin.AdminCalls;
import io.querator.api.checkpoint.CheckpointCalls;
import io.querator.api.dead.DeadLetterCalls;
import io.querator.api.diagnose.DiagnoseCalls;
import io.querator.api.item.ItemCalls;
import io.querator.api.queue.QueueCalls;
import io.querator.api.work.WorkCalls;
import io.querator.cli.queue.QueueList;
import io.querator.client.work.Internals;
import io.querator.node.peer.QueueServer;
import io.querator.queue.InspectCommand;
import io.querator.queue.change.TurnChanges;
import io.querator.queue.turn.TurnContext;
import io.querator.service.routing.PartitionSlot;
import io.querator.service.wiring.NodeService;
import io.querator.storage.item.ItemChain;
import io.querator.storage.item.ItemHead;
import io.querator.storage.state.KeyEntry;
import io.querator.storage.state.KeyHash;
import io.querator.storage.state.StoredKind;
import io.querator.storage.state.StoredLease;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Who may import what, over all modules.
@AnalyzeClasses(
    packages = "io.querator",
    importOptions = {
      ImportOption.DoNotIncludeTests.class,
      ArchitectureTest.DoNotIncludeTestJars.class,
      ArchitectureTest.DoNotIncludeGeneratedMessages.class
    })
@ArchTag("slow")
final class ArchitectureTest {
  /// Leaves out `tests/fixtures`, and the tests of other modules, which may come as jars.
  static final class DoNotIncludeTestJars implements ImportOption {
    @Override
    public boolean includes(Location location) {
      return !location.contains("-tests.jar")
          && !location.contains("/tests/fixtures/")
          && !location.contains("/querator-fixtures-");
    }
  }

  /// They are a third of the bytecode, and use only Protobuf.
  static final class DoNotIncludeGeneratedMessages implements ImportOption {
    @Override
    public boolean includes(Location location) {
      return !location.contains("/io/querator/client/message/")
          && !location.contains("/io/querator/node/message/");
    }
  }

  private static final String STORAGE = "io.querator.storage";
  private static final String QUEUE = "io.querator.queue..";
  private static final String CLIENT = "io.querator.client..";
  private static final String ACCESS = "io.querator.access..";
  private static final String CLUSTER = "io.querator.cluster..";
  private static final String SERVICE = "io.querator.service..";
  private static final String API = "io.querator.api..";
  private static final String CONNECTORS = "io.querator.connectors..";
  private static final String CLI = "io.querator.cli..";
  private static final String DASHBOARD = "io.querator.dashboard..";
  private static final String NODE = "io.querator.node..";

  private static final DescribedPredicate<JavaClass> IN_THE_JAVA_SDK =
      DescribedPredicate.describe(
          "are in sdk/java",
          type ->
              type.getSource().stream()
                  .map(source -> source.getUri().toString())
                  .anyMatch(
                      uri -> uri.contains("/sdk/java/") || uri.contains("/querator-client-")));

  private static final DescribedPredicate<JavaClass> SHARED_BY_FEATURES =
      resideInAnyPackage("io.querator.queue.change", "io.querator.queue.model");

  private static final DescribedPredicate<JavaClass> DO_NOT_COPY_ROWS =
      not(
          resideInAnyPackage(
                  STORAGE + ".state..",
                  STORAGE + ".postgres",
                  STORAGE + ".mysql",
                  STORAGE + ".mongo")
              .or(simpleName("QueueCodec")));

  /// Calls of, and method references to, the members of `type` whose names match `names`.
  private static DescribedPredicate<JavaAccess<?>> member(Class<?> type, String names) {
    Predicate<String> isNamed = Pattern.compile(names).asMatchPredicate();
    return DescribedPredicate.describe(
        "is " + type.getSimpleName() + "." + names,
        access -> isNamed.test(access.getName()) && access.getTargetOwner().isAssignableTo(type));
  }

  /// Makes a slice of each package of a module, including its root package.
  private static SliceAssignment packagesOf(String module) {
    DescribedPredicate<JavaClass> inModule = resideInAPackage(module);
    return new SliceAssignment() {
      @Override
      public SliceIdentifier getIdentifierOf(JavaClass type) {
        return inModule.test(type)
            ? SliceIdentifier.of(type.getPackageName())
            : SliceIdentifier.ignore();
      }

      @Override
      public String getDescription() {
        return module;
      }
    };
  }

  @ArchTest
  static final ArchRule STORAGE_KNOWS_NOBODY =
      noClasses()
          .that()
          .resideInAPackage(STORAGE + "..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(QUEUE, CLIENT, ACCESS, CLUSTER, SERVICE, CLI, API, NODE);

  @ArchTest
  static final ArchRule QUEUE_KNOWS_THE_PORT_ONLY =
      classes()
          .that()
          .resideInAPackage(QUEUE)
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              QUEUE,
              STORAGE,
              STORAGE + ".alarm",
              STORAGE + ".catalog",
              STORAGE + ".item",
              STORAGE + ".job",
              STORAGE + ".state..",
              STORAGE + ".setting",
              "java..",
              "org.slf4j..",
              "org.jspecify..");

  /// The stores, and the codec of messages between nodes, copy these rows without interpreting
  /// them.
  @ArchTest
  static final ArchRule ONLY_STORAGE_STATE_ENCODES_KEYS =
      noClasses()
          .that(DO_NOT_COPY_ROWS)
          .should()
          .accessTargetWhere(member(KeyEntry.class, "<init>|request|first|count"))
          .orShould()
          .accessTargetWhere(member(KeyHash.class, "<init>"))
          .orShould()
          .callMethod(KeyHash.class, "of", char.class, String.class);

  /// Every other row of the `lease` table is a `LeaseRecord`.
  @ArchTest
  static final ArchRule ONLY_STORAGE_STATE_ENCODES_RECORDS_AS_LEASES =
      noClasses()
          .that(DO_NOT_COPY_ROWS)
          .and()
          .haveNameNotMatching("io.querator.queue.memory.Lease")
          .should()
          .accessTargetWhere(member(StoredLease.class, "<init>"));

  @ArchTest
  static final ArchRule ONLY_STORAGE_STATE_KNOWS_THE_NUMBERS_OF_KINDS =
      noClasses()
          .that(DO_NOT_COPY_ROWS)
          .should()
          .accessTargetWhere(member(StoredKind.class, "number|of|code"));

  /// Other modules use `ItemHead.state()`, or the accessors that name a meaning.
  @ArchTest
  static final ArchRule ONLY_STORAGE_INTERPRETS_THE_DUE_TIME_OF_A_ROW =
      noClasses()
          .that()
          .resideOutsideOfPackage(STORAGE + "..")
          .should()
          .accessTargetWhere(member(ItemHead.class, "dueAt"));

  /// Views get a `JobPhase`, and must not derive a state of their own from what it is made of.
  /// `JobSearch` looks at damaged rows, which have no phase.
  @ArchTest
  static final ArchRule ONLY_JOB_PHASE_DERIVES_THE_STATE_THAT_CLIENTS_SEE =
      noClasses()
          .that()
          .resideInAnyPackage(API, CONNECTORS, NODE, "io.querator.service.job")
          .and()
          .doNotHaveSimpleName("JobSearch")
          .should()
          .accessTargetWhere(
              member(ItemHead.class, "state|isRetrying")
                  .or(member(ItemChain.Ending.class, "CANCELLED"))
                  .or(member(InspectCommand.Description.class, "groupDelays"))
                  .or(member(InspectCommand.LeaseState.class, "cancelling")));

  /// `CheckpointTurn` reads the names of the awaited signals, and `Rescheduling` asks whether a
  /// wait has just ended.
  @ArchTest
  static final ArchRule ONLY_JOB_PHASE_DECIDES_WHETHER_A_JOB_IS_SUSPENDED =
      noClasses()
          .that()
          .haveNameNotMatching(".*[.](JobPhase|CheckpointTurn|Rescheduling)")
          .should()
          .accessTargetWhere(member(ItemChain.class, "waitAt"));

  @ArchTest
  static final ArchRule THE_TURN_CONTEXT_HAS_NO_PUBLIC_FIELDS =
      fields().that().areDeclaredIn(TurnContext.class).should().notBePublic();

  @ArchTest
  static final ArchRule CLIENT_KNOWS_NOBODY =
      noClasses()
          .that()
          .resideInAPackage(CLIENT)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(STORAGE + "..", QUEUE, CLUSTER, SERVICE, CLI, API, NODE);

  /// The SDK shares its packages with `protocol`, so its classes are known by their location.
  /// `node` wires the connectors, whose types name it.
  @ArchTest
  static final ArchRule ONLY_THE_COMMAND_LINE_AND_THE_CONNECTORS_USE_THE_JAVA_SDK =
      classes()
          .that(IN_THE_JAVA_SDK)
          .should()
          .onlyHaveDependentClassesThat(
              IN_THE_JAVA_SDK.or(
                  resideInAnyPackage(
                      CLI, CONNECTORS, "io.querator.webhook", "io.querator.settings", NODE)));

  @ArchTest
  static final ArchRule THE_INTERNAL_PACKAGES_OF_THE_JAVA_SDK_ARE_PRIVATE =
      classes()
          .that(resideInAPackage("io.querator.client.internal..").or(equivalentTo(Internals.class)))
          .should()
          .onlyHaveDependentClassesThat(IN_THE_JAVA_SDK);

  @ArchTest
  static final ArchRule ACCESS_KNOWS_NO_QUEUES_AND_NO_SERVER =
      noClasses()
          .that()
          .resideInAPackage(ACCESS)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(QUEUE, CLUSTER, SERVICE, CLI, API, NODE);

  /// Its pages know the API alone.
  @ArchTest
  static final ArchRule DASHBOARD_KNOWS_NOBODY =
      classes()
          .that()
          .resideInAPackage(DASHBOARD)
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(DASHBOARD, "java..", "org.jspecify..");

  @ArchTest
  static final ArchRule ONLY_THE_SQL_STORES_SEE_SQL =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              STORAGE + ".sql..",
              STORAGE + ".postgres..",
              STORAGE + ".mysql..",
              STORAGE + ".embedded..",
              "io.querator.cli.bench..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "java.sql..", "javax.sql..", "org.postgresql..", "org.mariadb..", "com.zaxxer..");

  /// A further kind of database is one more case in storage.database, and nothing else.
  @ArchTest
  static final ArchRule NOBODY_ASKS_FOR_THE_KIND_OF_A_DATABASE =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              STORAGE + ".database..",
              STORAGE + ".sql..",
              STORAGE + ".postgres..",
              STORAGE + ".mysql..",
              STORAGE + ".mongo..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              STORAGE + ".sql..",
              STORAGE + ".postgres..",
              STORAGE + ".mysql..",
              STORAGE + ".mongo..");

  @ArchTest
  static final ArchRule ONLY_ITS_STORE_SEES_MONGODB =
      noClasses()
          .that()
          .resideOutsideOfPackage(STORAGE + ".mongo..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("com.mongodb..", "org.bson..");

  @ArchTest
  static final ArchRule ONLY_HTTP_SEES_HELIDON =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.querator.node.http..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.helidon..");

  /// So a node that sends no spans does not load it.
  @ArchTest
  static final ArchRule ONLY_EXPORTING_SEES_THE_SDK_OF_OPENTELEMETRY =
      noClasses()
          .that()
          .doNotHaveFullyQualifiedName("io.querator.node.trace.Exporting")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.opentelemetry.sdk..");

  @ArchTest
  static final ArchRule THE_SERVICE_KNOWS_NO_SERVER =
      noClasses()
          .that()
          .resideInAPackage(SERVICE)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(API, NODE, CLI, STORAGE + ".postgres..");

  @ArchTest
  static final ArchRule THE_API_HAS_NO_TRANSPORT =
      noClasses()
          .that()
          .resideInAPackage(API)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              NODE,
              CLI,
              DASHBOARD,
              CONNECTORS,
              "io.helidon..",
              "org.apache.hc..",
              "java.net.http..");

  /// A handler gets what it uses through its constructor, so it does not know `api.wiring`.
  @ArchTest
  static final ArchRule THE_PACKAGES_OF_THE_API_FORM_NO_CYCLE =
      slices().assignedFrom(packagesOf(API)).should().beFreeOfCycles();

  @ArchTest
  static final ArchRule THE_PACKAGES_OF_THE_SERVICE_FORM_NO_CYCLE =
      slices().assignedFrom(packagesOf(SERVICE)).should().beFreeOfCycles();

  /// The wiring is the root package of `node`, `api.wiring`, and the classes that register the
  /// handlers of a group of calls, or of the messages of other nodes.
  @ArchTest
  static final ArchRule ONLY_THE_WIRING_KNOWS_THE_NODE_SERVICE =
      classes()
          .that()
          .resideInAPackage("io.querator.service.wiring")
          .should()
          .onlyHaveDependentClassesThat(
              resideInAnyPackage(
                      "io.querator.service.wiring", "io.querator.api.wiring", "io.querator.node")
                  .or(
                      belongToAnyOf(
                          AdminCalls.class,
                          CheckpointCalls.class,
                          DeadLetterCalls.class,
                          DiagnoseCalls.class,
                          ItemCalls.class,
                          QueueCalls.class,
                          WorkCalls.class,
                          QueueServer.class)));

  /// The wiring takes the components out when the node starts, and passes them on.
  @ArchTest
  static final ArchRule ONLY_THE_NODE_KEEPS_THE_NODE_SERVICE =
      fields()
          .that()
          .haveRawType(NodeService.class)
          .should()
          .beDeclaredInClassesThat()
          .resideInAPackage("io.querator.node");

  @ArchTest
  static final ArchRule WHAT_THE_FEATURES_OF_THE_QUEUE_SHARE_KNOWS_NONE_OF_THEM =
      noClasses()
          .that(SHARED_BY_FEATURES)
          .should()
          .dependOnClassesThat(resideInAPackage(QUEUE).and(not(SHARED_BY_FEATURES)));

  /// Features move rows through [TurnContext], which keeps the partition's memory in step.
  @ArchTest
  static final ArchRule ONLY_THE_TURN_MOVES_ROWS =
      noClasses()
          .that()
          .resideOutsideOfPackages("io.querator.queue.turn", "io.querator.queue.change")
          .should()
          .accessTargetWhere(member(TurnChanges.class, "move|unmove|beginCommand"));

  /// One turn commits all features, so some packages of `queue` use each other. Remove a pair from
  /// this list when it has gone. Instead of adding one, move what both packages need below them.
  @ArchTest
  static void noFurtherPackagesOfTheQueueUseEachOther(JavaClasses classes) {
    assertThat(packagesThatUseEachOther(classes.that(resideInAPackage(QUEUE))))
        .isEqualTo(
            """
            (root): damage, flow, flow.limit, inspect, loop, memory, transfer, turn, waiting
            cancel: chain, memory, transfer, turn
            chain: checkpoint, flow, loop, memory, transfer, turn
            checkpoint: memory, turn
            cron: memory, transfer, turn
            flow: flow.affinity, flow.dedup, flow.limit, memory, turn
            flow.affinity: flow.dedup, memory, transfer, turn
            flow.dedup: memory, turn
            flow.limit: loop, memory, turn
            inspect: turn
            loop: memory, turn
            memory: transfer, turn
            transfer: transfer.legacy, turn
            transfer.legacy: turn
            """);
  }

  /// Returns a line for each package, with the later ones in the alphabet that it uses and that use
  /// it.
  private static String packagesThatUseEachOther(JavaClasses classes) {
    Map<String, Set<String>> uses = new TreeMap<>();
    for (JavaClass type : classes) {
      Set<String> used = uses.computeIfAbsent(packageInQueue(type), _ -> new TreeSet<>());
      type.getDirectDependenciesFromSelf()
          .forEach(dependency -> used.add(packageInQueue(dependency.getTargetClass())));
    }
    StringBuilder lines = new StringBuilder();
    uses.forEach((name, used) -> {
      List<String> both =
          used.stream()
              .filter(other -> other.compareTo(name) > 0)
              .filter(other -> uses.getOrDefault(other, Set.of()).contains(name))
              .toList();
      if (!both.isEmpty()) {
        lines.append(name).append(": ").append(String.join(", ", both)).append('\n');
      }
    });
    return lines.toString();
  }

  private static String packageInQueue(JavaClass type) {
    return type.getPackageName().equals("io.querator.queue")
        ? "(root)"
        : type.getPackageName().replace("io.querator.queue.", "");
  }

  /// The root package lists the commands, and `cli.shell` has what they share. The one exception is
  /// that the commands for items read queues through [QueueList].
  @ArchTest
  static final ArchRule THE_PACKAGES_OF_THE_CLI_FORM_NO_CYCLE =
      slices()
          .assignedFrom(packagesOf(CLI))
          .should()
          .beFreeOfCycles()
          .ignoreDependency(
              resideInAPackage("io.querator.cli.item"), belongToAnyOf(QueueList.class));

  /// A connector is a further protocol or integration.
  @ArchTest
  static final ArchRule CONNECTORS_USE_THE_API =
      noClasses()
          .that()
          .resideInAPackage(CONNECTORS)
          .should()
          .dependOnClassesThat(
              resideInAnyPackage(SERVICE, QUEUE, NODE)
                  .and(not(resideInAnyPackage("io.querator.queue.budget"))));

  /// Everybody else uses [PartitionRouter]. `Interests` is the part of the lease path in `node`.
  @ArchTest
  static final ArchRule ONLY_ROUTING_AND_LEASING_ASK_WHO_OWNS_A_PARTITION =
      noClasses()
          .that()
          .resideOutsideOfPackages("io.querator.service.routing", "io.querator.service.lease")
          .and()
          .haveNameNotMatching(".*[.]Interests([$].*)?")
          .should()
          .accessTargetWhere(
              target(owner(equivalentTo(PartitionSlot.class)))
                  .and(target(nameMatching("owner|place|placeNow"))));

  @ArchTest
  static final ArchRule HANDLERS_DO_NOT_KNOW_THAT_A_CALL_WAS_FORWARDED =
      noClasses()
          .that()
          .resideInAPackage("io.querator.api.*")
          .and()
          .resideOutsideOfPackage("io.querator.api.route")
          .should()
          .callMethod(Caller.class, "forwarded");

  @ArchTest
  static final ArchRule TOOLS_REACH_A_NODE_BY_ITS_API =
      noClasses()
          .that()
          .resideInAPackage(CLI)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(API, NODE, SERVICE, QUEUE, CLUSTER);

  /// The root package of `node` has the entry point, which runs commands and applies definitions.
  @ArchTest
  static final ArchRule THE_SERVER_DOES_NOT_USE_THE_COMMAND_LINE =
      noClasses()
          .that()
          .resideInAnyPackage("io.querator.node.*..", "io.querator.settings")
          .should()
          .dependOnClassesThat()
          .resideInAPackage(CLI);

  @ArchTest
  static final ArchRule OWNERSHIP_KNOWS_NO_QUEUES =
      noClasses()
          .that()
          .resideInAPackage(CLUSTER)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(QUEUE, CLIENT, SERVICE, API, NODE, CLI);

  @ArchTest
  static final ArchRule HTTP_KNOWS_NO_QUEUES =
      noClasses()
          .that()
          .resideInAPackage("io.querator.node.http..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(STORAGE + "..", QUEUE, CLUSTER, SERVICE);

  /// It carries the caller's rights to the handlers, and a refusal back.
  @ArchTest
  static final ArchRule HTTP_KNOWS_NO_KEYS_OR_ROLES =
      noClasses()
          .that()
          .resideInAPackage("io.querator.node.http..")
          .should()
          .dependOnClassesThat(
              resideInAPackage(ACCESS).and(not(belongToAnyOf(Rights.class, AccessRefusal.class))));

  /// `DrainThread` parks so that a request to stop can wake it.
  @ArchTest
  static final ArchRule PAUSES_DO_NOT_PARK =
      noClasses()
          .that(
              resideInAnyPackage(STORAGE + "..", QUEUE, CLUSTER, SERVICE, API, CONNECTORS, NODE)
                  .and(not(resideInAPackage(STORAGE + ".alarm")))
                  .and(not(simpleName("DrainThread"))))
          .should()
          .dependOnClassesThat(equivalentTo(LockSupport.class))
          .because("an unused permit ends a park at once; use Sleep or LimitedWait");
}
