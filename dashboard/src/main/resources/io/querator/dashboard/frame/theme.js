// @ts-check
// Light, dark, or system setting.

const THEMES = ['', 'light', 'dark'];

/** @param {string} theme empty: system setting */
function wear(theme) {
  if (theme) {
    document.documentElement.dataset.theme = theme;
  } else {
    delete document.documentElement.dataset.theme;
  }
  localStorage.setItem('querator.theme', theme);
  document.dispatchEvent(new Event('theme'));
}

export const themeName = () => document.documentElement.dataset.theme ?? 'system setting';

export const turnTheme = () => wear(THEMES[(THEMES.indexOf(document.documentElement.dataset.theme ?? '') + 1) % THEMES.length]);

wear(localStorage.getItem('querator.theme') ?? '');
