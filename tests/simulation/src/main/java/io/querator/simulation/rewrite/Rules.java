package io.querator.simulation.rewrite;

import static java.util.Map.entry;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// What is changed in the copies of classes, so that threads, time, chance and sockets obey the
/// simulation. A member is written as `owner.name`.
final class Rules {
  static final String KERNEL = "io/querator/simulation/kernel/";
  static final String THREAD = "java/lang/SimulatedThread";
  static final String VIRTUAL_THREAD = "java/lang/VirtualThread";

  private static final String WORLD = "io/querator/simulation/world/";
  private static final String CLOCK = KERNEL + "SimulatedClock";
  private static final String HOOKS = KERNEL + "JdkHooks";
  private static final String FUTURE = "java/util/concurrent/CompletableFuture";
  private static final String METERS = "io/micrometer/core/instrument/binder/";
  private static final String PROCESSORS = "io/querator/service/ownership/Processors";
  private static final String KRYO = "com/esotericsoftware/kryo/util/";

  /// Calls that go to a static method of the same name in another class.
  static final Map<String, String> CALLS =
      Map.ofEntries(
          entry("java/lang/System.nanoTime", CLOCK),
          entry("java/lang/System.currentTimeMillis", CLOCK),
          entry("java/lang/System.identityHashCode", KERNEL + "Identity"),
          entry("java/lang/ProcessHandle.pid", HOOKS),
          entry("java/lang/ref/Cleaner.register", HOOKS),
          entry("java/nio/channels/FileChannel.tryLock", HOOKS),
          entry(FUTURE + ".orTimeout", HOOKS),
          entry(FUTURE + ".completeOnTimeout", HOOKS),
          entry(FUTURE + ".delayedExecutor", HOOKS),
          entry("java/nio/channels/SocketChannel.open", WORLD + "ClientChannel"),
          entry("java/nio/channels/ServerSocketChannel.open", WORLD + "ServerChannel"));

  /// Static fields of which each machine has its own value. Reads go to the method `get`.
  static final Map<String, String> FIELDS =
      Map.of("io/querator/storage/alarm/Alarms.SHARED", WORLD + "MachineAlarms");

  /// Methods whose bodies become a call to a static method of the same name in another class.
  static final Map<String, String> BODIES =
      Map.ofEntries(
          entry("java/security/SecureRandom.nextBytes", HOOKS),
          entry("java/util/concurrent/ThreadLocalRandom.nextSeed", HOOKS),
          entry("java/time/Clock.currentInstant", CLOCK),
          entry(PROCESSORS + ".available", KERNEL + "SimulatedProcessors"),
          entry(PROCESSORS + ".usedNanos", KERNEL + "SimulatedProcessors"),
          entry(FUTURE + ".defaultExecutor", HOOKS));

  /// Methods that do nothing. The meters would report the real JVM, which differs in each run.
  static final Set<String> EMPTIED =
      Set.of(
          VIRTUAL_THREAD + ".unblockVirtualThreads",
          "java/lang/Thread.setDaemon",
          "java/lang/Thread.daemon",
          "java/nio/MappedMemoryUtils.force",
          "sun/nio/ch/FileChannelImpl.force",
          METERS + "jvm/ClassLoaderMetrics.bindTo",
          METERS + "jvm/JvmGcMetrics.bindTo",
          METERS + "jvm/JvmMemoryMetrics.bindTo",
          METERS + "jvm/JvmThreadMetrics.bindTo",
          METERS + "system/FileDescriptorMetrics.bindTo",
          METERS + "system/ProcessorMetrics.bindTo",
          METERS + "system/UptimeMetrics.bindTo");

  /// Classes that are instantiated and extended instead of others. All identity hashes are equal in
  /// a simulation, so Kryo's hash table of references would grow without end.
  static final Map<String, String> SUBSTITUTES =
      Map.ofEntries(
          entry("java/lang/Thread", THREAD),
          entry(VIRTUAL_THREAD, THREAD),
          entry(KRYO + "MapReferenceResolver", KRYO + "ListReferenceResolver"));

  /// The private members that `SimulatedThread` needs.
  static final List<String> OPENED =
      List.of(
              "schedule",
              "submitRunContinuation",
              "runContinuation",
              "parkOnCarrierThread",
              "unblock",
              "state",
              "next",
              "onWaitingList",
              "takeVirtualThreadListToUnblock",
              "BLOCKED",
              "WAIT",
              "TIMED_WAIT")
          .stream()
          .map(member -> VIRTUAL_THREAD + "." + member)
          .toList();

  /// The classes of `java.base` to which the rules apply.
  static final Pattern JDK =
      Pattern.compile(
          "java/util/(concurrent/.*|Timer.*|Random|Date|ImmutableCollections)|java/time/Clock.*"
              + "|java/lang/(Class|(Virtual)?Thread|ThreadBuilders.*)|java/security/SecureRandom"
              + "|java/nio/MappedMemoryUtils|sun/nio/ch/FileChannelImpl"
              + "|jdk/internal/util/random/RandomSupport");

  /// The classes to which [#SUBSTITUTES] does not apply.
  static final Pattern KEEPS_THREADS =
      Pattern.compile(
          "java/lang/(Virtual)?Thread|java/util/concurrent/(ForkJoin|DelaySch).*"
              + "|io/querator/simulation/scenario/Watchdog");

  /// The classes whose threads may be preempted before they use shared state.
  static final Pattern PREEMPTED =
      Pattern.compile("io/querator/(queue|service|api|access|cluster|connectors|node(?!/log))/.*");

  private Rules() {}

  /// Returns the names of all rules. Each must match something, or a run would not be simulated in
  /// the way that this class says.
  static Set<String> names() {
    Set<String> names = new TreeSet<>(OPENED);
    List.of(CALLS.keySet(), FIELDS.keySet(), BODIES.keySet(), EMPTIED, SUBSTITUTES.keySet())
        .forEach(names::addAll);
    return names;
  }
}
