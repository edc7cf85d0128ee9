package io.querator.simulation.world;

import io.querator.simulation.kernel.Machine;
import io.querator.storage.alarm.Alarms;
import java.lang.reflect.Constructor;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// Gives each machine its own value of the process-wide timer `Alarms.SHARED`.
public final class MachineAlarms {
  private static final Duration IDLE = Duration.ofSeconds(10);
  private static final Map<Integer, Alarms> byMachine = new HashMap<>();

  private MachineAlarms() {}

  public static Alarms get() {
    return byMachine.computeIfAbsent(Machine.current().number(), MachineAlarms::create);
  }

  private static Alarms create(int machine) {
    Machine.current().onExit(() -> byMachine.remove(machine));
    try {
      Constructor<Alarms> constructor = Alarms.class.getDeclaredConstructor(long.class);
      constructor.setAccessible(true);
      return constructor.newInstance(IDLE.toNanos());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("the constructor of Alarms has changed", e);
    }
  }
}
