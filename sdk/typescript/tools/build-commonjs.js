// Writes the CommonJS form of dist/ to dist/cjs/. Node loads that form for both `import` and `require`, so a program never
// has two copies of `Reject` and the other classes. Bundlers take the ES modules.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import ts from "typescript";

/** An `import()` of a variable loads the user's module, which may be an ES module. Node16 writes CommonJS that keeps it. */
const KEEPS_IMPORT = /\bimport\(\w/;

function commonJs(text) {
  const source = text.replaceAll("import.meta.url", 'require("node:url").pathToFileURL(__filename)');
  const module = KEEPS_IMPORT.test(text) ? ts.ModuleKind.Node16 : ts.ModuleKind.CommonJS;
  const compilerOptions = { module, target: ts.ScriptTarget.ES2025 };
  return ts.transpileModule(source, { compilerOptions, fileName: "module.cts" }).outputText;
}

/**
 * `#private` in a declaration is an error for projects that keep TypeScript's default target. A subclass must not declare
 * the replacement again.
 */
function declarations(text) {
  return text.replace(/(class \w+ extends .*\{)\s*#private;/g, "$1").replaceAll("#private;", "private _private;");
}

// tsc leaves the output of a moved or deleted source behind, and the package would ship it. Emptying dist/ before tsc runs
// would break the programs that are using the SDK meanwhile.
rmSync("dist/cjs", { recursive: true, force: true });
for (const file of readdirSync("dist", { recursive: true })) {
  const source = `src/${file.replace(/\.(js|d\.ts)$/, ".ts")}`;
  if (!existsSync(source)) rmSync(`dist/${file}`, { recursive: true, force: true });
}

for (const file of readdirSync("dist", { recursive: true }).filter((name) => /\.[jt]s$/.test(name))) {
  const convert = file.endsWith(".d.ts") ? declarations : commonJs;
  mkdirSync(dirname(`dist/cjs/${file}`), { recursive: true });
  writeFileSync(`dist/cjs/${file}`, convert(readFileSync(`dist/${file}`, "utf8")));
}
writeFileSync("dist/cjs/package.json", '{ "type": "commonjs" }\n');
