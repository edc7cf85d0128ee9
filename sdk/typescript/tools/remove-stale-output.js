// tsc leaves the output of a moved or deleted source behind, and the package would ship it. Emptying dist/ before tsc runs
// would break the programs that are using the SDK meanwhile.
import { existsSync, readdirSync, rmSync } from "node:fs";

const WITHOUT_SOURCE = /^cjs.(package\.json|_virtual)/;

for (const file of readdirSync("dist", { recursive: true })) {
  const source = `src/${file.replace(/^cjs\b/, "").replace(/\.(js|d\.ts)$/, ".ts")}`;
  if (!existsSync(source) && !WITHOUT_SOURCE.test(file)) rmSync(`dist/${file}`, { recursive: true, force: true });
}
