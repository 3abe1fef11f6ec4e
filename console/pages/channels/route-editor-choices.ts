import type { Channel } from '../../../contracts/api/notifications.ts';
import type { Account } from '../../../contracts/api/sessions.ts';
import type { RuleResource } from '../../../contracts/api/zones-and-rules.ts';
import type { NotificationRoute } from '../../../contracts/operations/routes.ts';
import type { Zones } from '../../components/use-zones.ts';

export interface RouteEditorChoices {
  readonly channels: readonly Channel[];
  readonly zones: Zones;
  readonly rules: readonly RuleResource[];
  readonly people: readonly Account[];
}

/** The props of each part of the route's form. */
export interface RouteFieldProps {
  readonly route: NotificationRoute;
  readonly choices: RouteEditorChoices;
  readonly change: (route: NotificationRoute) => void;
}
