// @ts-check
// A payload as a tree, as text, or byte by byte. Numbers stay exactly as they were sent, which JSON.parse does not promise.
import { html } from '../../lit-html.js';

/** @typedef {{text: string, kind: 'value'} | {kind: 'list' | 'fields', entries: [string, Node][]}} Node */

// eslint-disable-next-line no-control-regex -- JSON has none in its texts
const STRING = /"(?:[^"\\\x00-\x1f]|\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4}))*"/;
const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/;
const TOKEN = new RegExp(`[ \\t\\r\\n]*([{}[\\],:]|${STRING.source}|${NUMBER.source}|true|false|null)[ \\t\\r\\n]*`, 'y');
const DEPTH_MAX = 200;
const TREE_MAX = 262_144;
const HEX_MAX = 65_536;

/** @param {string} text @returns {string[] | null} */
function tokens(text) {
  const found = [];
  for (let at = 0; at < text.length; at = TOKEN.lastIndex) {
    TOKEN.lastIndex = at;
    const token = TOKEN.exec(text);
    if (!token) {
      return null;
    }
    found.push(token[1]);
  }
  return found.reverse();
}

/** Null if it is no JSON, or too large to be looked at as a tree. @param {string} text @returns {Node | null} */
export function parse(text) {
  const left = text.length > TREE_MAX ? null : tokens(text);
  const node = left && value(left, 0);
  return left?.length === 0 ? node : null;
}

/** @param {string[]} left what comes next is last @param {number} depth @returns {Node | null} */
function value(left, depth) {
  const token = left.pop();
  if (token === undefined || depth > DEPTH_MAX || /^[}\],:]$/.test(token)) {
    return null;
  }
  if (token === '{' || token === '[') {
    return entries(left, token === '{' ? '}' : ']', depth + 1);
  }
  return { kind: 'value', text: token };
}

/** @param {string[]} left @param {string} end @param {number} depth @returns {Node | null} */
function entries(left, end, depth) {
  /** @type {[string, Node][]} */
  const found = [];
  if (left.at(-1) === end) {
    left.pop();
  } else {
    for (let token = ','; token !== end; token = left.pop() ?? '') {
      const name = end === '}' ? nameOf(left) : String(found.length);
      const one = token === ',' && name !== null ? value(left, depth) : null;
      if (name === null || !one) {
        return null;
      }
      found.push([name, one]);
    }
  }
  return { kind: end === '}' ? 'fields' : 'list', entries: found };
}

/** @param {string[]} left @returns {string | null} */
function nameOf(left) {
  const name = left.pop() ?? '';
  return name.startsWith('"') && left.pop() === ':' ? JSON.parse(name) : null;
}

/** @param {[string, Node]} entry @param {number} depth @returns {import('../../shared/widgets.js').Content} */
const branch = ([name, node], depth) =>
  node.kind === 'value'
    ? html`<li><b>${name}</b><i>:</i> <bdi>${node.text}</bdi></li>`
    : html`<li><details ?open=${depth < 2}><summary><b>${name}</b> <i>${node.entries.length} ${node.kind === 'list' ? 'entries' : 'fields'}</i></summary>
        <ul>${node.entries.map(entry => branch(entry, depth + 1))}</ul></details></li>`;

/** @param {Node} node */
export const tree = node =>
  html`<div class="tree"><ul>${node.kind === 'value' ? html`<li><bdi>${node.text}</bdi></li>` : node.entries.map(entry => branch(entry, 1))}</ul></div>`;

/** From Base64, as the API sends it. @param {string} [payload] */
export const decode = (payload = '') => Uint8Array.from(atob(payload), letter => letter.charCodeAt(0));

/** Null if it is no UTF-8. @param {Uint8Array} bytes */
export function text(bytes) {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch {
    return null;
  }
}

/** Sixteen bytes a line, with what they mean as letters. @param {Uint8Array} bytes */
export function hex(bytes) {
  const lines = [];
  for (let at = 0; at < Math.min(bytes.length, HEX_MAX); at += 16) {
    const some = Array.from(bytes.subarray(at, at + 16));
    const digits = some.map(byte => byte.toString(16).padStart(2, '0')).join(' ');
    const letters = some.map(byte => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '·')).join('');
    lines.push(`${at.toString(16).padStart(6, '0')}  ${digits.padEnd(47)}  ${letters}`);
  }
  return lines.join('\n') + (bytes.length > HEX_MAX ? `\n… ${bytes.length - HEX_MAX} more bytes` : '');
}
