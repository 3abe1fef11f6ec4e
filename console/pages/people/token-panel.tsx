import { tokensApi } from '../../../contracts/api/endpoints/tokens.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { hasRole } from '../../api/permissions.ts';
import { useApi } from '../../api/use-api.ts';
import { Form, FormActions, TextField, SelectField, type SelectOption } from '../../components/form.tsx';
import { Panel, Table } from '../../components/layout.tsx';
import { getFormText } from '../../format/form-data.ts';
import { useState } from 'preact/hooks';
import type { ApiToken } from '../../../contracts/api/tokens.ts';
import { API_TOKEN_SCOPES, ROLE_OF_TOKEN_SCOPE } from '../../../contracts/operations/tokens.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { showToast, showErrorToast } from '../../app/toast.tsx';
import { formatLongDate, roundDuration } from '../../format/times.ts';
import { CopyableCode } from '../../components/copyable-code.tsx';
import { Icon } from '../../components/icon.tsx';
import { AsyncList } from '../../components/async-content.tsx';
import { useZones } from '../../components/use-zones.ts';
import { ZonePicker } from '../../components/zone-fields.tsx';
import { userLocale, texts } from '../../i18n/texts.ts';
import { formatZoneAccess } from './account-panel.tsx';

const REFRESH_INTERVAL_MS = 15_000;
/** A token unused for this long is highlighted as probably obsolete. */
const IDLE_WARNING_MS = 30 * 86_400_000;
const LIFETIMES_DAYS = [30, 90, 365];

export function ApiTokenPanel() {
  const t = texts.value.people;
  const tokens = useApi(tokensApi.list, { query: { limit: 1000 }, intervalMs: REFRESH_INTERVAL_MS });
  const [isAdding, setAdding] = useState(false);
  const revoke = async ({ id, name }: ApiToken): Promise<void> => {
    tokens.mutate((data) => ({ ...data, items: data.items.filter((each) => each.id !== id) }));
    try {
      await callApi(tokensApi.revoke, { params: { id } });
      showToast(t.revoked(name));
    } catch (error) {
      showErrorToast(error);
    }
    tokens.reload();
  };
  return (
    <Panel
      id="tokens"
      title={t.tokens}
      aside={
        <button class="btn" aria-expanded={isAdding} onClick={() => setAdding(!isAdding)}>
          <Icon name="plus" /> {t.newToken}
        </button>
      }
    >
      {isAdding && (
        <NewToken
          close={() => {
            setAdding(false);
            tokens.reload();
          }}
        />
      )}
      <AsyncList from={tokens} empty={!isAdding && <p class="body soft">{t.noTokens}</p>}>
        {(items) => (
          <Table class="cards tokens" columns={[t.name, t.tokenScope, [t.expires, 'until'], [t.lastUsed, 'num']]}>
            {items.map((token) => (
              <TokenRow key={token.id} token={token} revoke={() => void revoke(token)} />
            ))}
          </Table>
        )}
      </AsyncList>
    </Panel>
  );
}

function TokenRow({ token, revoke }: { readonly token: ApiToken; readonly revoke: () => void }) {
  const t = texts.value;
  const { id, name, scopes, zones, expires_at: expiresAt, used_at: usedAt, created_at: createdAt } = token;
  const scope = API_TOKEN_SCOPES.findLast((each) => scopes.includes(each)) ?? 'read';
  const idleMs = now.value - Date.parse(usedAt ?? createdAt);
  return (
    <tr>
      <td>
        <span class="who">
          <span class="name">{name}</span>
          <span class="mono">ta_{id.slice(0, 4)}…</span>
        </span>
      </td>
      <td>
        {t.people.scope[scope]}, {zones === null ? t.people.sameZonesAs(token.account) : formatZoneAccess(zones)}
      </td>
      <td class="until soft">
        {expiresAt === null ? t.people.neverExpires : formatLongDate(Date.parse(expiresAt), userLocale.value)}
      </td>
      <td class="num">
        <span class={idleMs > IDLE_WARNING_MS ? 'flagged' : undefined}>
          {usedAt === null ? t.people.neverSeen : t.ago(roundDuration(idleMs / 1000))}
        </span>
        <br />
        <button class="link" onClick={revoke}>
          {t.people.revoke}
        </button>
      </td>
    </tr>
  );
}

function NewToken({ close }: { readonly close: () => void }) {
  const t = texts.value.people;
  const [secret, setSecret] = useState<string | undefined>(undefined);
  const zones = useZones();
  const [chosen, setChosen] = useState<readonly string[]>([]);
  const allowedScopes = API_TOKEN_SCOPES.filter((scope) => hasRole(ROLE_OF_TOKEN_SCOPE[scope]));
  const add = async (form: FormData): Promise<void> => {
    const days = Number(form.get('days'));
    const body = {
      name: getFormText(form, 'name'),
      scopes: API_TOKEN_SCOPES.filter((scope) => scope === form.get('scope')),
      zones: chosen.length === 0 ? null : chosen,
      expires_at: days === 0 ? null : new Date(now.value + days * DAY_MS).toISOString(),
    };
    setSecret((await callApi(tokensApi.add, { body })).secret);
  };
  if (secret !== undefined) {
    return (
      <div class="form">
        <div class="field">
          <CopyableCode text={secret} />
          <small>{t.secretOnce}</small>
        </div>
        <button class="btn main" onClick={close}>
          {t.done}
        </button>
      </div>
    );
  }
  return (
    <Form class="form" onSubmit={add}>
      <TextField label={t.tokenName} name="name" maxLength={100} required autofocus />
      <SelectField label={t.tokenScope} name="scope" options={allowedScopes.map((scope) => [scope, t.scope[scope]])} />
      <ZonePicker zones={zones} placeholder={zones.words.all} values={chosen} onChange={setChosen} />
      <SelectField
        label={t.expires}
        name="days"
        defaultValue={LIFETIMES_DAYS[1]}
        options={[
          ...LIFETIMES_DAYS.map((days): SelectOption => [days, t.tokenLifetimeDays(days)]),
          ['0', t.neverExpires],
        ]}
      />
      <FormActions submitLabel={t.createToken} onCancel={close} />
    </Form>
  );
}
