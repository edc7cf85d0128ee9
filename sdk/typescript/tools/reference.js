// Prints the reference from the doc comments: npm run build && node tools/reference.js > REFERENCE.md
import ts from "typescript";

const modules = { querator: "dist/cjs/index.d.ts", "querator/testing": "dist/cjs/testing.d.ts" };
const program = ts.createProgram(Object.values(modules), { module: ts.ModuleKind.NodeNext, noLib: true, types: [] });
const checker = program.getTypeChecker();

const comment = (node) => ts.getJSDocCommentsAndTags(node)[0]?.comment ?? "";
const code = (node) =>
  node
    .getText()
    .replace(/^export (declare )?|^readonly |;$/g, "")
    .replace(/\s+/g, " ");

function section(node) {
  const head = node.members ? code(node).split(" {")[0] : code(node);
  const members = (node.members ?? [])
    .filter((member) => !["#private", "name"].includes(member.name?.getText()))
    .map((member) => `- \`${code(member)}\`\n${comment(member).replace(/^/gm, "  ")}`.trimEnd());
  return [`### ${node.name.text}`, `\`${head}\``, comment(node), members.join("\n")];
}

const parts = ["# Reference", "Generated from the doc comments by `tools/reference.js`."];
for (const [name, file] of Object.entries(modules)) {
  parts.push(`## ${name}`);
  for (const symbol of checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)))) {
    const original = symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
    parts.push(...section(original.declarations[0]));
  }
}
console.log(parts.filter(Boolean).join("\n\n"));
