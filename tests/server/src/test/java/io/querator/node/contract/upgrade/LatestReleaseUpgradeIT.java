package io.querator.node.contract.upgrade;

import io.querator.node.recorded.Release;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Upgrades a cluster of the latest release to this build, and goes back.
final class LatestReleaseUpgradeIT {
  @Test
  void version080IsUpgradedNodeByNodeUnderLoad() throws IOException, InterruptedException {
    FeatureUpgrade.upgradeWithEveryFeature(Release.V0_8_0);
  }

  @Test
  @Tag("long")
  void goesBackToVersion080NodeByNodeUnderLoad() throws IOException, InterruptedException {
    FeatureUpgrade.goBackWithEveryFeature(Release.V0_8_0);
  }
}
