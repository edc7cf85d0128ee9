// Finds the class of a stored error among the code that is loaded.
//
// JavaScript cannot look up a class by its name. A process knows only the built-in classes. A copy gets any other
// class when the handler asks for it, as in `error instanceof CardError`.
import { createHash } from "node:crypto";
import { chainOf } from "../../base/objects.js";

const MINIFIED_NAME_MAX = 3;
const BUILT_IN = [Error, TypeError, RangeError, SyntaxError, ReferenceError, URIError, AggregateError, DOMException];

/** Prototypes by their lineage. */
const builtIn = new Map<string, object>(BUILT_IN.map(({ prototype }) => [lineageOf(prototype), prototype]));
/** The lineage of the error that each copy stands for. */
const originals = new WeakMap<object, string>();
let hasExtendedInstanceOf = false;

/** Names a class with its base classes, such as `Error/PaymentError/CardError/`. */
function lineageOf(prototype: object | null): string {
  return chainOf(prototype).reduce<string>((text, { constructor }) => {
    const { name } = constructor;
    // A bundler gives many classes the same short name.
    const isDistinct = name.length > MINIFIED_NAME_MAX;
    return `${isDistinct ? name : createHash("sha256").update(String(constructor)).digest("hex").slice(0, 12)}/${text}`;
  }, "");
}

/** Gives a copy the nearest built-in class. No constructor runs. */
export function restoreClass(copy: Error, lineage: string): void {
  originals.set(copy, lineage);
  for (const [candidate, prototype] of builtIn) adopt(copy, candidate, prototype);
  if (!builtIn.has(lineage) && !hasExtendedInstanceOf) extendInstanceOf();
}

export function hasOriginalClass(copy: object): boolean {
  return originals.get(copy) === lineageOf(Object.getPrototypeOf(copy) as object);
}

/** Subclasses of `Error` inherit this method. It changes the result of `instanceof` only for copies. */
function extendInstanceOf(): void {
  const ordinary = Error[Symbol.hasInstance];
  function hasInstance(this: { prototype: object }, value: object): boolean {
    if (ordinary.call(this, value)) return true;
    return originals.has(value) && adopt(value, lineageOf(this.prototype), this.prototype);
  }
  hasExtendedInstanceOf = Reflect.defineProperty(Error, Symbol.hasInstance, { value: hasInstance, configurable: true });
}

/** Returns whether the original was an instance of this class. */
function adopt(copy: object, lineage: string, prototype: object): boolean {
  if (!lineage || !originals.get(copy)?.startsWith(lineage)) return false;
  if (chainOf(prototype).length >= chainOf(copy).length - 1) Reflect.setPrototypeOf(copy, prototype);
  return true;
}
