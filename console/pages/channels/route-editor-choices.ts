import type { Channel } from '../../../contracts/api/notifications.ts';
import type { Account } from '../../../contracts/api/sessions.ts';
import type { Zone } from '../../../contracts/api/zones-and-rules.ts';

export interface RouteEditorChoices {
  readonly channels: readonly Channel[];
  readonly zones: readonly Zone[];
  readonly people: readonly Account[];
}
