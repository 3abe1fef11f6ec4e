import type { Channel } from '../../../contracts/api/notifications.ts';
import type { Account } from '../../../contracts/api/sessions.ts';
import type { RuleResource, Zone } from '../../../contracts/api/zones-and-rules.ts';

export interface RouteEditorChoices {
  readonly channels: readonly Channel[];
  readonly zones: readonly Zone[];
  readonly rules: readonly RuleResource[];
  readonly people: readonly Account[];
}
