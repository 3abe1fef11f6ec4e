/**
 * While a route is edited, its lists of people can also hold email addresses. Saving replaces each by the username of an
 * account, so that addresses stay encrypted and every recipient can unsubscribe and is named in the audit log.
 */
import { accountsApi } from '../../../contracts/api/endpoints/accounts.ts';
import type { Account } from '../../../contracts/api/sessions.ts';
import type { NotificationRoute, RouteRecipients } from '../../../contracts/operations/routes.ts';
import { peopleNamedBy } from '../../../core/notifications/recipient-zones.ts';
import { slugifyName } from '../../../core/text/slugify-name.ts';
import { callApi } from '../../api/api.ts';
import { isEmailAddress } from './address-list.ts';

export const findAccountByEmail = (accounts: readonly Account[], address: string): Account | undefined =>
  accounts.find(({ email }) => email?.toLowerCase() === address.toLowerCase());

/**
 * The addresses that get an account when the route is saved, and the accounts that get further zones.
 * @param zones those that the route needs; null for all
 */
export function findPeopleGainingAccess(
  route: NotificationRoute,
  accounts: readonly Account[],
  zones: readonly string[] | null,
): readonly string[] {
  return [...new Set(peopleNamedBy(route))].filter((person) => {
    const account = accounts.find(({ handle }) => handle === person);
    if (account === undefined) return isEmailAddress(person);
    const held = account.zones?.map(({ id }) => id);
    if (account.follows_routes !== true || held === undefined) return false;
    return zones?.some((zone) => !held.includes(zone)) ?? true;
  });
}

export function mapPeople(
  route: NotificationRoute,
  map: (people: readonly string[]) => readonly string[],
): NotificationRoute {
  const mapAudience = (to: RouteRecipients): RouteRecipients => ({ ...to, people: [...new Set(map(to.people))] });
  const escalation = route.escalation.map((step) => ({ ...step, to: mapAudience(step.to) }));
  return { ...route, to: mapAudience(route.to), escalation };
}

/** The name itself, or with the lowest number that makes it unused. */
export function unusedName(name: string, taken: readonly string[]): string {
  let candidate = name;
  for (let number = 2; taken.includes(candidate); number += 1) candidate = `${name}-${number}`;
  return candidate;
}

/** Creates a viewer account for each address that has none. It has no access until a saved route names it. */
export async function withAccountsForAddresses(
  route: NotificationRoute,
  known: readonly Account[],
): Promise<NotificationRoute> {
  const accounts = [...known];
  const addViewer = async (email: string): Promise<void> => {
    const [localPart = ''] = email.split('@');
    const handle = unusedName(
      slugifyName(localPart).slice(0, 28),
      accounts.map((each) => each.handle),
    );
    const body = { handle, name: localPart, email, role: 'viewer', follows_routes: true } as const;
    accounts.push(await callApi(accountsApi.add, { body }));
  };
  const addresses = peopleNamedBy(route).filter(isEmailAddress);
  for (const address of addresses) if (findAccountByEmail(accounts, address) === undefined) await addViewer(address);
  return mapPeople(route, (people) => people.map((person) => findAccountByEmail(accounts, person)?.handle ?? person));
}
