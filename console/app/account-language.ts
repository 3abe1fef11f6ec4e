import { profileApi } from '../../contracts/api/endpoints/profile.ts';
import type { CurrentUser } from '../../contracts/api/sessions.ts';
import { callApi } from '../api/api.ts';
import { language, setLanguage } from '../i18n/texts.ts';

/** Switches the console's language and saves it in the account, whose notifications use it. */
export async function chooseAccountLanguage(chosen: string): Promise<void> {
  setLanguage(chosen);
  await callApi(profileApi.update, { body: { language: language.peek() } });
}

/** Applies the account's language. An account without one is notified in English, so it adopts any other in use here. */
export async function syncAccountLanguage({ language: saved }: CurrentUser): Promise<void> {
  if (saved !== null) setLanguage(saved);
  else if (language.peek() !== 'en') await chooseAccountLanguage(language.peek());
}
