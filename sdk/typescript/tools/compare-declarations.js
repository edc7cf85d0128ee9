// compare-declarations.js OLD.d.ts NEW.d.ts [OLD NEW]…: prints each change that can stop a program from compiling.
//
// TypeScript's own assignability is not enough: it accepts a removed option, and rejects any two copies of a class with
// private members. This tool therefore walks both types, and tracks who supplies each value. An input comes from the
// program, so its type may only widen. An output comes from the SDK, so its type may only narrow.
import ts from "typescript";

const files = process.argv.slice(2);
const program = ts.createProgram(files, {
  strict: true,
  module: ts.ModuleKind.NodeNext,
  lib: ["lib.es2025.d.ts"],
  types: ["node"],
});
const checker = program.getTypeChecker();

/** The problems of each pair of types, by direction. A pair in progress has none, which ends recursion. */
const results = new Map();
const reached = new Set();

const text = (type) => checker.typeToString(type, undefined, ts.TypeFormatFlags.InTypeAlias);
const under = (name, problems) => problems.map((problem) => `${name}: ${problem}`);
const alternatives = (type) => (type.isUnion() ? type.types : [type]);
const isOptional = (property) => property.flags & ts.SymbolFlags.Optional;
const hasModifier = (symbol, flag) => symbol.declarations?.some((node) => ts.getCombinedModifierFlags(node) & flag);
const isExternal = (symbol) => symbol?.declarations?.[0]?.getSourceFile().fileName.includes("/node_modules/");

function compare(old, now, isInput) {
  const key = `${old.id} ${now.id} ${isInput}`;
  reached.add(old).add(old.target).add(old.aliasSymbol);
  if (!results.has(key)) {
    results.set(key, []);
    if (old !== now) results.set(key, compareAlternatives(old, now, isInput));
  }
  return results.get(key);
}

/** Each alternative that can be supplied must fit one that is accepted. */
function compareAlternatives(old, now, isInput) {
  if (!old.isUnion() && !now.isUnion()) return compareSingle(old, now, isInput);
  const [supplied, accepted] = isInput ? [old, now] : [now, old];
  return alternatives(supplied).flatMap((one) => {
    const against = (other) => (isInput ? compare(one, other, true) : compare(other, one, false));
    if (alternatives(accepted).some((other) => against(other).length === 0)) return [];
    const namesake = one.symbol && alternatives(accepted).find((other) => other.symbol?.name === one.symbol.name);
    return namesake ? against(namesake) : [`${isInput ? "no longer accepts" : "can now be"} ${text(one)}`];
  });
}

function compareSingle(old, now, isInput) {
  const both = (test) => test(old) && test(now);
  if (both((type) => type.isTypeParameter())) {
    const [before, after] = [old, now].map((type) => type.getConstraint() ?? checker.getUnknownType());
    return compare(before, after, true);
  }
  if (both((type) => type.flags & ts.TypeFlags.StructuredType)) {
    const isContainer = (type) =>
      type.objectFlags & ts.ObjectFlags.Reference && (!type.symbol || isExternal(type.symbol));
    if (both(isContainer) && old.target === now.target) {
      const current = checker.getTypeArguments(now);
      return checker.getTypeArguments(old).flatMap((argument, i) => compare(argument, current[i], isInput));
    }
    if (both((type) => !isContainer(type))) {
      return [compareProperties, compareIndexes, compareOverloads].flatMap((part) => part(old, now, isInput));
    }
  }
  const fits = isInput ? checker.isTypeAssignableTo(old, now) : checker.isTypeAssignableTo(now, old);
  return fits || text(old) === text(now) ? [] : [`changed from ${text(old)} to ${text(now)}`];
}

function publicProperties(type) {
  const all = type.getProperties().filter((property) => !hasModifier(property, ts.ModifierFlags.Private));
  const shown = all.filter(({ name }) => !/^(#|prototype$)/.test(name));
  // The name of a symbol key ends with a number, which differs between the two copies of its declaration.
  return new Map(shown.map((property) => [property.name.replace(/^(__@.+)@\d+$/, "$1"), property]));
}

function compareProperties(old, now, isInput) {
  // The SDK makes the instances of its classes, even those that a program passes back.
  if (old.symbol?.flags & ts.SymbolFlags.Class) isInput = false;
  const [before, after] = [old, now].map(publicProperties);
  const problems = [];
  for (const [name, property] of before) {
    const current = after.get(name);
    if (!current) {
      problems.push(`${name} was removed`);
    } else if (hasModifier(current, ts.ModifierFlags.Readonly) && !hasModifier(property, ts.ModifierFlags.Readonly)) {
      problems.push(`${name} is now read-only`);
    } else {
      problems.push(
        ...under(name, compare(checker.getTypeOfSymbol(property), checker.getTypeOfSymbol(current), isInput)),
      );
    }
  }
  for (const [name, property] of after) {
    const wasRequired = before.has(name) && !isOptional(before.get(name));
    if (isInput && !isOptional(property) && !wasRequired) problems.push(`${name} is now required`);
  }
  return problems;
}

function compareIndexes(old, now, isInput) {
  return checker.getIndexInfosOfType(old).flatMap(({ keyType, type }) => {
    const current = checker.getIndexInfosOfType(now).find((index) => index.keyType === keyType);
    return current ? compare(type, current.type, isInput) : ["the index signature was removed"];
  });
}

function compareOverloads(old, now, isInput) {
  return [ts.SignatureKind.Call, ts.SignatureKind.Construct].flatMap((kind) =>
    checker.getSignaturesOfType(old, kind).flatMap((signature, i) => {
      const attempts = checker.getSignaturesOfType(now, kind).map((each) => compareSignature(signature, each, isInput));
      return attempts.find((problems) => problems.length === 0) ?? attempts[i] ?? ["a signature was removed"];
    }),
  );
}

function compareSignature(old, now, isInput) {
  if (!isInput && now.minArgumentCount > old.minArgumentCount) return ["requires more arguments"];
  const parameters = old.parameters.flatMap(({ name }, i) =>
    i < now.parameters.length
      ? under(name, compare(old.getTypeParameterAtPosition(i), now.getTypeParameterAtPosition(i), !isInput))
      : [`the parameter ${name} was removed`],
  );
  return [...parameters, ...under("result", compare(old.getReturnType(), now.getReturnType(), isInput))];
}

function exportsOf(file) {
  const symbols = checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)));
  return new Map(symbols.map((symbol) => [symbol.name, symbol]));
}

const resolved = (symbol) => (symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol);
const isValue = (symbol) =>
  Boolean(resolved(symbol).flags & ts.SymbolFlags.Value) && !symbol.declarations.some(ts.isTypeOnlyExportDeclaration);

function compareExport({ name, old, now }) {
  if (!now) return [`${name} is no longer exported`];
  if (isValue(old) && !isValue(now)) return [`${name} is now only a type`];
  const typeOf = isValue(old) ? checker.getTypeOfSymbol : checker.getDeclaredTypeOfSymbol;
  const [before, after] = [old, now].map((symbol) => typeOf(resolved(symbol)));
  if (!isValue(old) && (reached.has(before) || reached.has(resolved(old)))) return [];
  return under(name, compare(before, after, false));
}

const pairs = [];
for (let i = 0; i < files.length; i += 2) {
  const current = exportsOf(files[i + 1]);
  for (const [name, old] of exportsOf(files[i])) pairs.push({ name, old, now: current.get(name) });
}
// Classes and functions come first, because they show which types are inputs.
const problems = pairs.sort((a, b) => isValue(b.old) - isValue(a.old)).flatMap(compareExport);
if (pairs.length === 0) throw new Error("the old declarations have no exports");
for (const problem of problems) console.log(problem);
