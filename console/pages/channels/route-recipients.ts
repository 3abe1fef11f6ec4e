/**
 * While a route is edited, its lists of people can also hold email addresses. Saving replaces each by the username of an
 * account, so that addresses stay encrypted and every recipient can unsubscribe and is named in the audit log.
 */
import { accountsApi } from '../../../contracts/api/endpoints/accounts.ts';
import type { Account } from '../../../contracts/api/sessions.ts';
import type { NotificationRoute, RouteRecipients } from '../../../contracts/operations/routes.ts';
import { slugifyName } from '../../../core/text/slugify-name.ts';
import { callApi } from '../../api/api.ts';
import { currentUser } from '../../api/session.ts';
import { isEmailAddress } from './address-list.ts';

export const findAccountByEmail = (accounts: readonly Account[], address: string): Account | undefined =>
  accounts.find(({ email }) => email?.toLowerCase() === address.toLowerCase());

/** The first recipients, and those of each escalation step. */
export const audiencesOf = (route: NotificationRoute): readonly RouteRecipients[] =>
  [route, ...route.escalation].map(({ to }) => to);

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

/** Creates a viewer account without a password, in the admin's zones, for each address that has none. */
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
    const zones = currentUser.value?.zones?.map(({ id }) => id) ?? null;
    const body = { handle, name: localPart, email, role: 'viewer', zones } as const;
    accounts.push(await callApi(accountsApi.add, { body }));
  };
  const addresses = audiencesOf(route).flatMap(({ people }) => people.filter(isEmailAddress));
  for (const address of addresses) if (findAccountByEmail(accounts, address) === undefined) await addViewer(address);
  return mapPeople(route, (people) => people.map((person) => findAccountByEmail(accounts, person)?.handle ?? person));
}
