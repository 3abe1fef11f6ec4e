import { signal } from '@preact/signals';
import { platformApi } from '../../contracts/api/endpoints/platform.ts';
import type { HealthResponse } from '../../contracts/api/health.ts';
import { capitaliseClause } from '../../core/text/capitalise-clause.ts';
import { callApi } from '../api/api.ts';
import { language } from '../i18n/texts.ts';

/** Pipeline health, polled by the status indicator; undefined while unknown. */
export const health = signal<HealthResponse | undefined>(undefined);

/** Whether Home lists the findings. The status indicator opens them from any page. */
export const areFindingsOpen = signal(false);

export async function loadHealth(abort: AbortSignal): Promise<void> {
  try {
    health.value = await callApi(platformApi.getHealth, { query: { language: language.value }, signal: abort });
  } catch (error) {
    if (!abort.aborted) health.value = undefined;
    throw error;
  }
}

/** Loads health ahead of the next poll. */
export const refreshHealth = (): void => void loadHealth(new AbortController().signal).catch(() => undefined);

/** Health findings from the API start in lower case. */
export const capitalise = capitaliseClause;
