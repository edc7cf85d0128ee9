import { PREFIX, prefixed, type StepCall } from "../checkpoint-names.js";
import { restoreClass } from "./error-classes.js";

/** The value of a checkpoint `querator:failed:N:STEP`. A null in its place means that the step may run again. */
export interface ErrorRecord {
  message: string;
  attributes: Record<string, unknown>;
  /** False if a part of the message or an attribute is missing. */
  complete: boolean;
  /** The class and its base classes. */
  lineage?: string;
  cause?: ErrorRecord;
  /** What was thrown, if that was JSON instead of an `Error`. */
  thrown?: unknown;
  /** The name of the call that came after the error. */
  next?: string;
}

export function recordName({ scope, name, number }: StepCall): string {
  return scope.storedName(prefixed(`${PREFIX.failed}${number}:`, name));
}

export function copyError(record: ErrorRecord): unknown {
  if ("thrown" in record) return record.thrown;
  const copy = new Error(record.message, record.cause && { cause: copyError(record.cause) });
  // Some records have the status of an Axios error, but not that of its response.
  const { isAxiosError, status } = record.attributes;
  const attributes = isAxiosError && status ? { response: { status }, ...record.attributes } : record.attributes;
  for (const [name, value] of Object.entries(attributes)) {
    Object.defineProperty(copy, name, { value, enumerable: name !== "name", writable: true, configurable: true });
  }
  if (record.lineage) restoreClass(copy, record.lineage);
  return copy;
}
