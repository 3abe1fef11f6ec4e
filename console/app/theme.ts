import { signal } from '@preact/signals';

const STORAGE_KEY = 'telltale-theme';
const system = matchMedia('(prefers-color-scheme: dark)');
const root = document.documentElement;

/** The active colour theme. Canvas drawings subscribe to it in order to repaint. */
export const theme = signal<'light' | 'dark'>(read());

function read(): 'light' | 'dark' {
  const saved = localStorage.getItem(STORAGE_KEY);
  if (saved === 'light' || saved === 'dark') return saved;
  return system.matches ? 'dark' : 'light';
}

function applyTheme(): void {
  if (localStorage.getItem(STORAGE_KEY) === null) delete root.dataset['theme'];
  else root.dataset['theme'] = read();
  theme.value = read();
}

export function toggleTheme(): void {
  const wanted = theme.value === 'dark' ? 'light' : 'dark';
  // Drop the override if it matches the system theme, which may change with the time of day.
  if (wanted === (system.matches ? 'dark' : 'light')) localStorage.removeItem(STORAGE_KEY);
  else localStorage.setItem(STORAGE_KEY, wanted);
  applyTheme();
}

system.addEventListener('change', applyTheme);
applyTheme();

/** Resolves a colour token from tokens.css to a value that a canvas accepts. */
export function resolveColour(token: string): string {
  const probe = document.createElement('i');
  probe.style.color = `var(--${token})`;
  document.body.append(probe);
  const colour = getComputedStyle(probe).color;
  probe.remove();
  return colour;
}
