import { signal } from '@preact/signals';
import { healthSchema, type Health } from '../../contracts/api/health.ts';
import { ask } from '../api/api.ts';
import { language } from '../i18n/texts.ts';

/** Polled by the frame of all pages. Undefined while it is unknown. */
export const health = signal<Health | undefined>(undefined);

export async function loadHealth(abort: AbortSignal): Promise<void> {
  try {
    health.value = await ask(healthSchema, `/v1/health?language=${language.value}`, { signal: abort });
  } catch (error) {
    if (!abort.aborted) health.value = undefined;
    throw error;
  }
}

/** The API's texts are clauses. */
export const capitalise = (clause: string): string => clause.charAt(0).toUpperCase() + clause.slice(1);
