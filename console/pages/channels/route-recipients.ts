/**
 * While a route is edited, its `to.people` can also hold email addresses. Saving replaces each by the username of an
 * account, so that addresses stay encrypted and every recipient can unsubscribe and is named in the audit log.
 */
import { accountsApi } from '../../../contracts/api/endpoints/accounts.ts';
import type { Account } from '../../../contracts/api/sessions.ts';
import type { NotificationRoute } from '../../../contracts/operations/routes.ts';
import { slugifyName } from '../../../core/text/slugify-name.ts';
import { callApi } from '../../api/api.ts';
import { currentUser } from '../../api/session.ts';
import { isEmailAddress } from './address-list.ts';

export const findAccountByEmail = (accounts: readonly Account[], address: string): Account | undefined =>
  accounts.find(({ email }) => email?.toLowerCase() === address.toLowerCase());

export const withPeople = (route: NotificationRoute, people: readonly string[]): NotificationRoute => ({
  ...route,
  to: { ...route.to, people: [...new Set(people)] },
});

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
  const addViewer = async (email: string): Promise<Account> => {
    const [localPart = ''] = email.split('@');
    const handle = unusedName(
      slugifyName(localPart).slice(0, 28),
      accounts.map((each) => each.handle),
    );
    const zones = currentUser.value?.zones?.map(({ id }) => id) ?? null;
    const body = { handle, name: localPart, email, role: 'viewer', zones } as const;
    const account = await callApi(accountsApi.add, { body });
    accounts.push(account);
    return account;
  };
  const people: string[] = [];
  for (const person of route.to.people) {
    people.push(
      isEmailAddress(person) ? (findAccountByEmail(accounts, person) ?? (await addViewer(person))).handle : person,
    );
  }
  return withPeople(route, people);
}
