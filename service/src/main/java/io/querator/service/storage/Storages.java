package io.querator.service.storage;

import io.querator.service.finding.Finding;
import io.querator.storage.PartitionStore;
import io.querator.storage.SetupRisk;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/// The configured databases, in the order of the configuration.
public final class Storages {
  private final Map<String, Storage> byName = new LinkedHashMap<>();
  private volatile Supplier<Map<String, Double>> saved = Map::of;

  /// @throws IllegalArgumentException if two storages have the same name, or if no storage accepts
  ///   new partitions
  public Storages(List<Storage> storages) {
    for (Storage storage : storages) {
      if (byName.putIfAbsent(storage.name(), storage) != null) {
        throw new IllegalArgumentException("two storages have the name " + storage.name());
      }
    }
    if (storages.stream().noneMatch(storage -> storage.affinity() > 0)) {
      throw new IllegalArgumentException("no storage takes new partitions");
    }
  }

  public List<Storage> all() {
    return List.copyOf(byName.values());
  }

  public Optional<Storage> find(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /// Sets the source of the saved affinities by storage name, which override the settings.
  public void overrideAffinitiesBy(Supplier<Map<String, Double>> source) {
    saved = source;
  }

  /// Returns a new map with each storage's share of partitions, relative to the other storages, in
  /// the order of the configuration. A storage with 0 gets none, and all may have 0.
  public Map<String, Double> affinities() {
    Map<String, Double> overrides = saved.get();
    Map<String, Double> affinities = new LinkedHashMap<>();
    byName.forEach(
        (name, storage) -> affinities.put(name, overrides.getOrDefault(name, storage.affinity())));
    return affinities;
  }

  /// Whether any storage has an affinity above 0.
  public boolean takePartitions() {
    return affinities().values().stream().anyMatch(affinity -> affinity > 0);
  }

  /// Returns a description of each cleanup that keeps failing, by storage name.
  public Map<String, String> cleanupProblems() {
    Map<String, String> problems = new LinkedHashMap<>();
    byName.forEach((name, storage) ->
        storage
            .problem(PartitionStore::cleanupProblem)
            .ifPresent(problem -> problems.put(name, problem)));
    return problems;
  }

  /// Returns the risks of every storage, by its name.
  public Map<String, List<SetupRisk>> risks() {
    Map<String, List<SetupRisk>> risks = new LinkedHashMap<>();
    byName.forEach((name, storage) ->
        risks.put(
            name, storage.problem(store -> Optional.of(store.setupRisks())).orElse(List.of())));
    return risks;
  }

  public List<Finding> setupFindings() {
    return risks().entrySet().stream()
        .flatMap(one -> one.getValue().stream().map(risk -> finding(risk).inStorage(one.getKey())))
        .toList();
  }

  private static Finding finding(SetupRisk risk) {
    return risk.unsafeSetting() == null
        ? Finding.warning(risk.kind(), risk.cause(), risk.remedy()).lasting(risk.age())
        : Finding.critical(risk.kind(), risk.cause(), risk.remedy());
  }

  /// Returns the [PartitionStore#newPartitionWarning] of each storage that has one.
  public List<String> warnings() {
    return all().stream()
        .flatMap(one -> one.problem(PartitionStore::newPartitionWarning).stream())
        .toList();
  }
}
