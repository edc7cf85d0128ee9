const CREDENTIALS = [
  /(:\/\/)[^\s/"]+(?=@)/g,
  /(authorization["']?[:=] ?["'[]?(?:basic|bearer|token) )[\w.~+/=-]+/gi,
  /(\bbearer )(?![a-z]{1,15}\.?(?:[\s,:;=]|$))[\w.~+/=-]+/gi, // An ordinary word is no token.
  /((?:password|passwd|secret|token|api[_-]?key|signature|[?&]key|[?&]sig)=["']?)[^\s&;,"')]+/gi,
];

/** Masks the user info of URLs, bearer tokens, and parameters such as `password=` in the text of an error. */
export function withoutCredentials(text: string): string {
  return CREDENTIALS.reduce((masked, pattern) => masked.replace(pattern, "$1***"), text);
}
