import { useState } from 'preact/hooks';
import { accountSchema, roleSchema, type Account, type Role } from '../../../contracts/api/sessions.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { currentUser } from '../../api/session.ts';
import type { Resource } from '../../api/use-resource.ts';
import { showErrorToast } from '../../app/toast.tsx';
import { Select } from '../../components/form.tsx';
import { Table } from '../../components/layout.tsx';
import { roundDuration } from '../../format/times.ts';
import { Icon } from '../../components/icon.tsx';
import { EmptyState } from '../../components/async-content.tsx';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import { texts } from '../../i18n/texts.ts';
import { AccountDialog } from './account-dialog.tsx';
import { AccountZonesDialog } from './zones-dialog.tsx';

type Accounts = readonly Account[];

interface AccountPanelProps {
  readonly accounts: Accounts;
  readonly loaded: Resource<Accounts>;
}

const ROLES = [...roleSchema.options].reverse();
/** Missing two-factor authentication is flagged only for roles that can make changes. */
const lacksTwoFactor = ({ has_second_factor: hasFactor, role }: Account): boolean => !hasFactor && role !== 'viewer';

export function AccountPanel({ accounts, loaded }: AccountPanelProps) {
  const t = texts.value.people;
  const [text, setText] = useState('');
  const [role, setRole] = useState<Role | 'all'>('all');
  const query = text.trim().toLowerCase();
  const matching = accounts.filter((account) => searchTextOf(account).toLowerCase().includes(query));
  const shown = matching
    .filter((account) => role === 'all' || account.role === role)
    .sort(
      (a, b) => Number(lacksTwoFactor(b)) - Number(lacksTwoFactor(a)) || ROLES.indexOf(a.role) - ROLES.indexOf(b.role),
    );
  return (
    <>
      <div class="toolbar">
        <label class="search">
          <Icon name="search" />
          <input
            class="input"
            type="search"
            placeholder={t.searchHint}
            aria-label={t.search}
            value={text}
            onInput={(event) => setText(event.currentTarget.value)}
          />
        </label>
        <SegmentedControl
          label={t.roleHead}
          value={role}
          onChange={setRole}
          choices={[
            { value: 'all' as const, text: t.all, count: matching.length },
            ...ROLES.map((value) => {
              return { value, text: t.role[value], count: matching.filter((each) => each.role === value).length };
            }),
          ]}
        />
      </div>
      <section class="panel" aria-label={t.accounts}>
        {shown.length === 0 ? (
          <EmptyState title={t.noMatches} hint={t.noMatchesHint}>
            <button
              class="btn"
              onClick={() => {
                setText('');
                setRole('all');
              }}
            >
              {t.showAll}
            </button>
          </EmptyState>
        ) : (
          <Table class="cards accounts" columns={[t.name, t.roleHead, t.zones, t.twoFactor, [t.lastSeen, 'num seen']]}>
            {shown.map((account) => (
              <AccountRow key={account.handle} account={account} loaded={loaded} />
            ))}
          </Table>
        )}
      </section>
    </>
  );
}

const searchTextOf = ({ name, handle, email, pending_email: pending, zones }: Account): string =>
  [name, handle, email, pending, ...(zones ?? []).map((zone) => zone.name)].join(' ');

/** Lists zone names, or the labels for "all zones" and "no zones". */
export function formatZoneAccess(zones: Account['zones']): string {
  const t = texts.value.people;
  if (zones === null) return t.allZones;
  return zones.length === 0 ? t.noZones : zones.map(({ name }) => name).join(', ');
}

function AccountRow({ account, loaded }: { readonly account: Account; readonly loaded: Resource<Accounts> }) {
  const t = texts.value;
  const { name, handle, email, pending_email: pending, role, zones, disabled, last_seen_at: seenAt } = account;
  const isOwn = handle === currentUser.value?.handle;
  const [isChoosing, setChoosing] = useState(false);
  const [isEditing, setEditing] = useState(false);
  const send = async (body: object): Promise<void> => {
    try {
      await callApi(accountSchema, `/v1/accounts/${encodeURIComponent(handle)}`, { method: 'PATCH', body });
    } catch (error) {
      showErrorToast(error);
    }
    loaded.reload();
  };
  const change = async (fields: { readonly role?: Role; readonly disabled?: boolean }): Promise<void> => {
    loaded.mutate((accounts) => accounts.map((each) => (each.handle === handle ? { ...each, ...fields } : each)));
    await send(fields);
  };
  return (
    <tr class={disabled ? 'off' : undefined}>
      <td>
        <span class="who">
          <span class="name">{name}</span>
          <small>{email ?? (pending === null ? t.people.noEmail : t.people.unconfirmed(pending))}</small>
          <small>
            {[handle, isOwn && t.people.you, disabled && t.people.disabled].filter(Boolean).join(', ')}{' '}
            <button class="link" aria-label={t.people.editAccount(name)} onClick={() => setEditing(true)}>
              {t.people.edit}
            </button>{' '}
            {!isOwn && (
              <button class="link" onClick={() => void change({ disabled: !disabled })}>
                {disabled ? t.people.enable : t.people.disable}
              </button>
            )}
          </small>
        </span>
        {isEditing && (
          <AccountDialog
            account={account}
            onClose={() => {
              setEditing(false);
              loaded.reload();
            }}
          />
        )}
      </td>
      <td class="role">
        <Select
          aria-label={`${t.people.roleHead}: ${name}`}
          value={role}
          disabled={isOwn}
          options={ROLES.map((each) => [each, t.people.role[each]])}
          onValueChange={(value) => void change({ role: roleSchema.parse(value) })}
        />
      </td>
      <td class="zone">
        {isOwn ? (
          formatZoneAccess(zones)
        ) : (
          <button
            class="link"
            aria-label={`${t.people.zonesOf(name)}: ${formatZoneAccess(zones)}`}
            onClick={() => setChoosing(true)}
          >
            {formatZoneAccess(zones)}
          </button>
        )}
        {isChoosing && (
          <AccountZonesDialog
            account={account}
            change={(chosen) => void send({ zones: chosen })}
            onClose={() => setChoosing(false)}
          />
        )}
      </td>
      <td class="factor">
        {account.has_second_factor ? (
          t.people.authenticator
        ) : (
          <span class={lacksTwoFactor(account) ? 'flagged' : 'quiet'} data-label={`${t.people.twoFactor}: `}>
            {t.people.none}
          </span>
        )}
      </td>
      <td class="num seen">
        {seenAt === null ? t.people.never : t.ago(roundDuration((now.value - Date.parse(seenAt)) / 1000))}
      </td>
    </tr>
  );
}
