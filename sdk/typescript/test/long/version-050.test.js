// Builds the SDK of version 0.5.0 from the git history, and runs its workers beside today's.
import { buildRelease } from "./build-release.js";

buildRelease("996820ae");
await import("../released-workers.js");
await import("../released-strictness.js");
