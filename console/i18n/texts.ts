import { computed, signal } from '@preact/signals';
import type { LocaleSettings } from '../format/times.ts';
import { en, type Texts } from './en.ts';
import { es } from './es.ts';

export type { Texts };

const LANGUAGES = { en, es } as const satisfies Record<string, Texts>;
export type Language = keyof typeof LANGUAGES;

const STORAGE_KEY = 'telltale-language';

function isLanguage(name: string | null | undefined): name is Language {
  return name !== null && name !== undefined && name in LANGUAGES;
}

function initialLanguage(): Language {
  const saved = localStorage.getItem(STORAGE_KEY);
  const wanted = [saved, ...navigator.languages.map((tag) => tag.slice(0, 2))];
  return wanted.find(isLanguage) ?? 'en';
}

export const language = signal<Language>(initialLanguage());
export const languages = Object.entries(LANGUAGES).map(([id, { language: name }]) => ({ id: id as Language, name }));
export const languageOptions = languages.map(({ id, name }) => [id, name] as const);

export const texts = computed<Texts>(() => LANGUAGES[language.value]);

/** Settings for formatting. Uses the browser's regional variant of the language if it has one. */
export const userLocale = computed<LocaleSettings>(() => ({
  locale: navigator.languages.find((tag) => tag.startsWith(`${language.value}-`)) ?? DEFAULT_REGION[language.value],
  timeZone: Intl.DateTimeFormat().resolvedOptions().timeZone,
}));

const DEFAULT_REGION: Readonly<Record<Language, string>> = { en: 'en-GB', es: 'es' };

export function setLanguage(chosen: string): void {
  if (!isLanguage(chosen)) return;
  language.value = chosen;
  localStorage.setItem(STORAGE_KEY, chosen);
}
