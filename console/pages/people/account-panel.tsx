import { useState } from 'preact/hooks';
import { accountsApi } from '../../../contracts/api/endpoints/accounts.ts';
import { roleSchema, type Account, type Role } from '../../../contracts/api/sessions.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import type { BodyOf } from '../../api/request.ts';
import { currentUser } from '../../api/session.ts';
import type { AsyncResource } from '../../api/use-resource.ts';
import { showErrorToast } from '../../app/toast.tsx';
import { EmptyState } from '../../components/async-content.tsx';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { Field, Select, TextField, Checkbox } from '../../components/form.tsx';
import { Icon } from '../../components/icon.tsx';
import { Table } from '../../components/layout.tsx';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import { useSharedOrigin } from '../../api/use-shared-origin.ts';
import { useAction } from '../../components/use-action.ts';
import { useZones } from '../../components/use-zones.ts';
import { getFormText } from '../../format/form-data.ts';
import { roundDuration } from '../../format/times.ts';
import { languages, texts } from '../../i18n/texts.ts';
import { ZoneAccessField } from './zone-access-field.tsx';

type Accounts = readonly Account[];

interface AccountPanelProps {
  readonly accounts: Accounts;
  readonly loaded: AsyncResource<Accounts>;
}

const ROLES = [...roleSchema.options].reverse();
/** Missing two-factor authentication is flagged only for roles that can make changes. */
const lacksTwoFactor = ({ has_second_factor: hasFactor, role }: Account): boolean => !hasFactor && role !== 'viewer';

export function AccountListPanel({ accounts, loaded }: AccountPanelProps) {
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
          <Table class="cards accounts" columns={[t.name, t.roleHead, t.access, t.twoFactor, [t.lastSeen, 'num seen']]}>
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

/** Lists zone names, or says that the access is unlimited or empty. */
export function formatZoneAccess(zones: Account['zones']): string {
  const t = texts.value.people;
  if (zones === null) return t.allZones;
  return zones.length === 0 ? t.noZones : zones.map(({ name }) => name).join(', ');
}

function AccountRow({ account, loaded }: { readonly account: Account; readonly loaded: AsyncResource<Accounts> }) {
  const t = texts.value;
  const { name, handle, email, pending_email: pending, role, zones, disabled, last_seen_at: seenAt } = account;
  const isOwn = handle === currentUser.value?.handle;
  const [isChoosing, setChoosing] = useState(false);
  const [isEditing, setEditing] = useState(false);
  const send = async (body: BodyOf<typeof accountsApi.update>): Promise<void> => {
    try {
      await callApi(accountsApi.update, { params: { handle }, body });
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
            {[handle, isOwn && t.people.currentUserBadge, disabled && t.people.disabled].filter(Boolean).join(', ')}{' '}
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
            change={(access) => void send(access)}
            onClose={() => setChoosing(false)}
          />
        )}
      </td>
      <td class="factor">
        {account.has_second_factor ? (
          t.people.authenticator
        ) : (
          <span class={lacksTwoFactor(account) ? 'flagged' : 'quiet'} data-label={`${t.people.twoFactor}: `}>
            {t.people.noTwoFactor}
          </span>
        )}
      </td>
      <td class="num seen">
        {seenAt === null ? t.people.neverSeen : t.ago(roundDuration((now.value - Date.parse(seenAt)) / 1000))}
      </td>
    </tr>
  );
}

/** Lets an admin edit an account's name, email address and language, or reset its credentials. */
function AccountDialog({ account, onClose }: { readonly account: Account; readonly onClose: () => void }) {
  const { people: t, signIn, frame } = texts.value;
  const save = async (data: FormData): Promise<void> => {
    const email = getFormText(data, 'email').trim() || null;
    const language = languages.find(({ id }) => id === data.get('language'))?.id;
    const body = {
      name: getFormText(data, 'name'),
      ...(language !== (account.language ?? 'en') && { language }),
      // Sending an unchanged address would discard the pending one.
      ...(email !== account.email && { email }),
      ...(data.has('reset-factor') && { second_factor: false as const }),
      ...(data.has('unlink-sso') && { sso: false as const }),
    };
    await callApi(accountsApi.update, { params: { handle: account.handle }, body });
  };
  return (
    <Dialog title={t.editAccount(account.name)} submitLabel={t.save} onSubmit={save} onClose={onClose}>
      <TextField label={t.name} name="name" maxLength={100} required defaultValue={account.name} />
      <label class="field">
        {signIn.email}{' '}
        <input class="input" name="email" inputMode="email" autocomplete="off" defaultValue={account.email ?? ''} />
        {account.pending_email !== null && <small>{t.requestedEmail(account.pending_email)}</small>}
        <small>{t.emailHint}</small>
      </label>
      <Field label={frame.language}>
        <select class="select" name="language">
          {languages.map(({ id, name }) => (
            <option key={id} value={id} lang={id} selected={id === (account.language ?? 'en')}>
              {name}
            </option>
          ))}
        </select>
      </Field>
      {account.has_second_factor && <Checkbox label={t.resetFactor} name="reset-factor" />}
      {account.has_sso && <Checkbox label={t.unlinkSso} name="unlink-sso" />}
      {!account.disabled && <ResetLink handle={account.handle} />}
    </Dialog>
  );
}

function ResetLink({ handle }: { readonly handle: string }) {
  const t = texts.value.people;
  const [code, setCode] = useState<string>();
  const origin = useSharedOrigin();
  const { run, error } = useAction();
  const create = async (): Promise<void> => {
    setCode((await callApi(accountsApi.createLink, { params: { handle }, query: { purpose: 'reset' } })).code);
  };
  return code === undefined ? (
    <>
      <button type="button" class="btn" onClick={() => void run(create)}>
        {t.createResetLink}
      </button>
      {error !== undefined && <p role="alert">{error}</p>}
    </>
  ) : (
    <div class="field" role="status">
      {t.sendLink}
      <CopyableCode text={`${origin}/#welcome=${code}`} />
      <small>{t.resetLinkHint}</small>
    </div>
  );
}

interface ZonesDialogProps {
  readonly account: Account;
  readonly change: (access: Pick<BodyOf<typeof accountsApi.update>, 'zones' | 'follows_routes'>) => void;
  readonly onClose: () => void;
}

function AccountZonesDialog({ account, change, onClose }: ZonesDialogProps) {
  const t = texts.value.people;
  const zones = useZones();
  const [chosen, setChosen] = useState<readonly string[] | null>(account.zones?.map(({ id }) => id) ?? null);
  const [followsRoutes, setFollowsRoutes] = useState(account.follows_routes === true && account.role === 'viewer');
  const save = (): void => change(followsRoutes ? { follows_routes: true } : { zones: chosen });
  return (
    <Dialog title={t.zonesOf(account.name)} submitLabel={t.save} onSubmit={save} onClose={onClose}>
      {account.role === 'viewer' && (
        <Checkbox label={t.followRoutes} checked={followsRoutes} onToggle={setFollowsRoutes} />
      )}
      {!followsRoutes && <ZoneAccessField zones={zones} value={chosen} onChange={setChosen} />}
    </Dialog>
  );
}
