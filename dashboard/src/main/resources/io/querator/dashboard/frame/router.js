// @ts-check
// Where one is: `#/queue/a%2Fb/items?partition=3`. Any name is safe in it, and it can be sent to others.

/** @typedef {{path: string[], query: URLSearchParams}} Route */

/** @param {string} hash @returns {Route} */
export function parse(hash) {
  const [path, query = ''] = hash.replace(/^#\/?/, '').split('?', 2);
  return { path: path.split('/').filter(Boolean).map(decoded), query: new URLSearchParams(query) };
}

/** @param {string} part */
function decoded(part) {
  try {
    return decodeURIComponent(part);
  } catch {
    return part; // typed by hand, with a single %
  }
}

/**
 * @param {string[]} path
 * @param {Record<string, string | number | undefined>} [query] without what is empty
 */
export function link(path, query = {}) {
  const given = Object.entries(query).filter(([, value]) => value !== undefined && value !== '');
  const text = new URLSearchParams(given.map(([name, value]) => [name, String(value)])).toString();
  return `#/${path.map(encodeURIComponent).join('/')}${text ? `?${text}` : ''}`;
}

/** @param {string} hash from `link` */
export function go(hash) {
  location.hash = hash;
}

/** Goes there in place of this page, so that the way back does not end here. @param {string} hash from `link` */
export const instead = hash => location.replace(hash);
