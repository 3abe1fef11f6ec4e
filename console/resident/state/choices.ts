import { computed, signal } from '@preact/signals';
import type { ResidentSettings } from '../../../contracts/residents/settings.ts';
import type { Preferences } from '../../../core/place-warning/decide.ts';
import type { ResidentLanguage } from '../../../core/residents/wording.ts';
import type { ResidentPlace } from '../seams.ts';
import { en } from '../texts/en.ts';
import { es } from '../texts/es.ts';
import { findLanguage, parseLinkPlace, parsePlace, parsePreferences } from './parse-choices.ts';
import { recall, remember } from './storage.ts';
import { findTownName } from './towns.ts';

const query = new URLSearchParams(location.search);

/** What the town says about itself. Remembered, so that its instructions can be read offline. */
export const town = signal((recall('town') ?? {}) as Partial<Omit<ResidentSettings, 'mode'>>);

export const place = signal(parsePlace(recall('place')));
/** The place in the link that opened the page. */
export const linkPlace = signal(parseLinkPlace(query));

export const preferences = signal(parsePreferences(recall('preferences')));

const chosenLanguage = signal(findLanguage([recall('language'), query.get('lang')]));
export const language = computed(
  () => chosenLanguage.value ?? findLanguage([...navigator.languages, town.value.language]) ?? 'en',
);
export const texts = computed(() => ({ en, es })[language.value]);

export function choosePlace(chosen: ResidentPlace): void {
  place.value = chosen;
  remember('place', chosen);
}

export function choosePreferences(chosen: Preferences): void {
  preferences.value = chosen;
  remember('preferences', chosen);
}

export function chooseLanguage(chosen: ResidentLanguage): void {
  chosenLanguage.value = chosen;
  remember('language', chosen);
}

/** A link may have been forwarded from another town, so it never replaces a remembered place: the page asks. */
export async function adoptLink(): Promise<void> {
  if (chosenLanguage.value !== undefined) chooseLanguage(chosenLanguage.value);
  // An address copied from the browser must not pass the place on.
  history.replaceState(null, '', location.pathname + location.hash);
  const linked = linkPlace.value;
  if (linked === undefined) return;
  if (place.value === undefined) choosePlace(linked);
  const named = { ...linked, name: linked.name ?? (await findTownName(linked, language.value)) };
  if (linkPlace.value === linked) linkPlace.value = named;
  if (place.value === linked) choosePlace(named);
}
