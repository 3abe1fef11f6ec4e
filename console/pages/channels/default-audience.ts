import type { Account } from '../../../contracts/api/sessions.ts';
import type { NotificationRoute } from '../../../contracts/operations/routes.ts';

/**
 * Recipients of a new route: operators and admins. If the route emails them and some have no address, only the others
 * are named, because every alert would otherwise have an undeliverable notification.
 */
export function defaultAudience(
  people: readonly Pick<Account, 'handle' | 'role' | 'email' | 'disabled'>[],
  sendsPersonalEmail: boolean,
): NotificationRoute['to'] {
  const operators = people.filter(({ role, disabled }) => role !== 'viewer' && !disabled);
  const reachable = operators.filter(({ email }) => Boolean(email));
  return !sendsPersonalEmail || reachable.length === operators.length
    ? { people: [], roles: ['operator'] }
    : { people: reachable.map(({ handle }) => handle), roles: [] };
}
