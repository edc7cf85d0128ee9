import { readFileSync } from "node:fs";

/** The code block of the TypeScript guide that defines `name`, run with `imports` in place of its own. Returns that value. */
export function fromGuide(name, imports) {
  const guide = readFileSync(new URL("../../../docs/guides/typescript.md", import.meta.url), "utf8");
  const [, code] = [...guide.matchAll(/```js\n(.*?)```/gs)].find(([block]) => block.includes(`const ${name} =`));
  return new Function(...Object.keys(imports), `${code.replace(/^import .*/gm, "")}; return ${name};`)(
    ...Object.values(imports),
  );
}
