// Builds dist/cjs from the ES modules in dist, because Jest loads ES modules only with an experimental flag of Node.
// Node takes dist/cjs for both `import` and `require`, so a program never has two copies of `Reject` and the other
// classes. Bundlers take the ES modules.
import { defineConfig } from "rolldown";

const THREADS_AND_PROCESSES = ["loop-thread", "health/thread", "processes/main", "processes/watchdog"];

export default defineConfig({
  input: ["dist/index.js", "dist/testing.js", ...THREADS_AND_PROCESSES.map((name) => `dist/worker/${name}.js`)],
  platform: "node",
  external: ["@opentelemetry/api"],
  treeshake: false,
  output: {
    dir: "dist/cjs",
    format: "cjs",
    esModule: true,
    strict: true,
    // Jest needs the same flag for `import()`.
    dynamicImportInCjs: false,
    // Threads and child processes are started by their relative paths.
    preserveModules: true,
    preserveModulesRoot: "dist",
  },
  plugins: [
    {
      name: "package-type",
      generateBundle() {
        this.emitFile({ type: "asset", fileName: "package.json", source: '{ "type": "commonjs" }\n' });
      },
    },
  ],
});
