package io.querator.node.memory;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import javax.management.JMException;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Returns memory to the operating system after a load. Used by one thread.
///
/// G1 shrinks the heap only in a marking cycle or a full collection, and an idle node needs
/// neither. G1's periodic collections (JEP 346) would mark the whole heap again and again. This
/// class turns them on for just one cycle, when the heap has grown and the node has become quiet.
/// The cycle is concurrent, so it does not stop the heartbeats as a full collection would.
///
/// An option that the operator has set is never changed, and the heap never shrinks below `-Xms`.
public final class UnusedMemory {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

  /// The node is quiet after this many checks without a collection.
  static final int QUIET_CHECKS = 6;

  private static final String PERIOD = "G1PeriodicGCInterval";
  private static final String FREE_MIN = "MinHeapFreeRatio";
  private static final String FREE_MAX = "MaxHeapFreeRatio";
  private static final Logger log = LoggerFactory.getLogger(UnusedMemory.class);

  private final HotSpotDiagnosticMXBean jvm =
      ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
  private final List<GarbageCollectorMXBean> collectors =
      ManagementFactory.getGarbageCollectorMXBeans();

  /// The options that apply during the cycle. It is empty if the heap is left to the JVM.
  private final Map<String, String> cycleOptions = new HashMap<>();

  /// The values to restore after the cycle. It is empty unless a cycle has been requested.
  private final Map<String, String> usualOptions = new HashMap<>();

  private boolean trims;
  private long seenCollections;
  private long quietChecks;
  private long markingPausesBefore;
  private long shrunkBytes;

  UnusedMemory() {
    boolean usesG1 = Boolean.parseBoolean(value("UseG1GC"));
    trims = usesG1 && isDefault("TrimNativeHeapInterval");
    if (usesG1 && isDefault(PERIOD) && isDefault("G1PeriodicGCInvokesConcurrent")) {
      cycleOptions.put(PERIOD, "2000");
      if (isDefault(FREE_MIN) && isDefault(FREE_MAX)) {
        cycleOptions.put(FREE_MAX, value(FREE_MIN));
      }
    }
  }

  /// Checks the memory in the background until the process ends.
  public static void returnWhenQuiet() {
    UnusedMemory memory;
    try {
      memory = new UnusedMemory();
    } catch (IllegalArgumentException e) {
      log.atInfo().setCause(e).log("this JVM lacks the options for returning unused memory");
      return;
    }
    long millis = CHECK_INTERVAL.toMillis();
    var _ =
        Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().name("unused-memory").daemon().factory())
            .scheduleWithFixedDelay(memory::check, millis, millis, TimeUnit.MILLISECONDS);
  }

  void check() {
    long collections =
        collectors.stream().mapToLong(GarbageCollectorMXBean::getCollectionCount).sum();
    quietChecks = collections == seenCollections ? quietChecks + 1 : 0;
    seenCollections = collections;
    if (isShrinking()) {
      if (markingPauses() > markingPausesBefore) {
        endCycle();
      }
    } else if (quietChecks >= QUIET_CHECKS && Runtime.getRuntime().totalMemory() > shrunkBytes) {
      requestCycle();
    }
    if (trims && quietChecks <= QUIET_CHECKS) {
      trimNativeHeap();
    }
  }

  boolean isShrinking() {
    return !usualOptions.isEmpty();
  }

  private void requestCycle() {
    markingPausesBefore = markingPauses();
    cycleOptions.keySet().forEach(name -> usualOptions.put(name, value(name)));
    cycleOptions.forEach(jvm::setVMOption);
  }

  private void endCycle() {
    usualOptions.forEach(jvm::setVMOption);
    usualOptions.clear();
    shrunkBytes = Runtime.getRuntime().totalMemory();
  }

  /// Counts the pauses at the end of marking cycles, in the first of which G1 resizes the heap.
  private long markingPauses() {
    return collectors.stream()
        .filter(collector -> collector.getName().equals("G1 Concurrent GC"))
        .mapToLong(GarbageCollectorMXBean::getCollectionCount)
        .sum();
  }

  /// The GNU C library keeps what the JIT compiler has freed, until it is asked to return it.
  private void trimNativeHeap() {
    try {
      ManagementFactory.getPlatformMBeanServer()
          .invoke(
              new ObjectName("com.sun.management:type=DiagnosticCommand"),
              "systemTrimNativeHeap",
              null,
              null);
    } catch (JMException e) {
      trims = false;
      log.atDebug().setCause(e).log("this system cannot trim the native heap");
    }
  }

  private String value(String option) {
    return jvm.getVMOption(option).getValue();
  }

  private boolean isDefault(String option) {
    return jvm.getVMOption(option).getOrigin() == VMOption.Origin.DEFAULT;
  }
}
