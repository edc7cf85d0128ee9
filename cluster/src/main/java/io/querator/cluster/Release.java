package io.querator.cluster;

/// The versions of Querator that can be members of one cluster during a rolling upgrade. Each has
/// one feature level, which its nodes announce to the others.
public enum Release {
  V0_1(2),
  V0_2(5),
  V0_3(6),
  V0_4(7),
  V0_5(8),
  V0_6(9),
  V0_7(10),
  V0_8(11),
  V0_9(12);

  /// The version of this build.
  public static final Release CURRENT = V0_9;

  private final int featureLevel;

  Release(int featureLevel) {
    this.featureLevel = featureLevel;
  }

  public int featureLevel() {
    return featureLevel;
  }

  /// Whether a node of the given feature level has the features of this release.
  public boolean isSupportedAt(int nodeLevel) {
    return nodeLevel >= featureLevel;
  }

  /// Whether a node is too old to share a cluster with one of `ownLevel`. A rolling upgrade spans
  /// one release.
  public static boolean isTooOld(int nodeLevel, int ownLevel) {
    return nodeLevel < ownLevel - 1;
  }

  /// Whether every member of the cluster has the features of this release.
  public boolean isSupportedByAll(OwnershipView view) {
    return view.members().stream().allMatch(member -> isSupportedAt(member.featureLevel()));
  }
}
