package io.querator.cluster;

/// The previous and the current release, which can be members of one cluster during a rolling
/// upgrade. Each has the next feature level, which its nodes announce to the others.
public enum Release {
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
