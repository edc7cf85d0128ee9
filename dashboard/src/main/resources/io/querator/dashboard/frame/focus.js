// @ts-check
// Keeps the focus on the same thing when a page is drawn again. lit-html reuses elements by their position, so the focused link
// would otherwise belong to another queue after the rows have changed their order.

const CONTROLS = 'main :is(a, button)';

/** A row is identified by its first link, or else by the text that it starts with. @param {Element} control */
function rowOf(control) {
  const row = control.closest('tbody tr');
  return row?.querySelector('a')?.href ?? row?.firstElementChild?.textContent ?? '';
}

/** What a control does. A count in its label may change. @param {Element} control */
const purposeOf = control => (control instanceof HTMLAnchorElement ? control.href : control.textContent.replace(/[\d,]+/g, ''));

/** @param {() => void} draw */
export function keepingFocus(draw) {
  const focused = document.activeElement;
  if (!focused?.matches(CONTROLS)) {
    draw();
    return;
  }
  const row = rowOf(focused);
  const purpose = purposeOf(focused);
  draw();
  const isInRow = focused.isConnected && rowOf(focused) === row;
  if (isInRow && purposeOf(focused) === purpose) {
    return;
  }
  const neighbours = [...document.querySelectorAll(CONTROLS)].filter(control => rowOf(control) === row);
  const isToggle = isInRow && focused.matches('button:not(.harm)');
  const heir = neighbours.find(control => purposeOf(control) === purpose) ?? (isToggle ? focused : row ? neighbours.find(control => control.matches('a')) : undefined);
  /** @type {HTMLElement | null} */ (heir ?? document.getElementById('main'))?.focus({ preventScroll: true });
}
