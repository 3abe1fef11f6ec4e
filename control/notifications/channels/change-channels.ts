import { randomBytes } from 'node:crypto';
import type { PoolClient } from 'pg';
import type { WebhookSecret } from '../../../contracts/operations/channel-types/webhook.ts';
import {
  channelDeclarationOf,
  newChannelSchema,
  type ChannelUpdate,
  type NewChannel,
} from '../../../contracts/operations/channels.ts';
import { successResult } from '../../../core/result.ts';
import { slugifyName } from '../../../core/text/slugify-name.ts';
import { createVapidKeys } from '../../../platform/crypto/vapid-keys.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit, type AuditedChange } from '../../change-with-audit.ts';
import { parseInput, errorOutcome, type Outcome } from '../../outcome.ts';
import { diffFields, type AuditedFields } from '../../security/audit/audit-entry.ts';
import { routeAuditSubject } from '../routes/stored-route.ts';
import { lockAndAuthorizeChannel, authorizeChannelZones, rejectOwnerConflict } from './channel-scope.ts';
import { isSealedField, type ChannelConfiguration } from './configuration.ts';
import { rejectHealthNotices } from './health-notices.ts';
import { rejectNewSettings } from './reject-settings.ts';
import {
  loadChannels,
  channelNotFound,
  encryptChannelConfiguration,
  channelAuditSubject,
  type ChannelStores,
  type StoredChannel,
} from './stored-channel.ts';

export interface SavedChannel {
  readonly id: string;
  /** The webhook signing secret, returned only this once; null for other channel kinds. */
  readonly secret: string | null;
}

const newSecret = (): WebhookSecret => ({ secret: `whsec_${randomBytes(32).toString('base64')}`, until_ms: null });

export async function addChannel(
  stores: ChannelStores,
  actor: Actor,
  channel: NewChannel,
): Promise<Outcome<SavedChannel>> {
  return await changeWithAudit(stores.database, actor, 'admin', (client) =>
    insertChannel(client, stores, actor, channel),
  );
}

export async function insertChannel(
  client: PoolClient,
  { keyRing, redis }: ChannelStores,
  actor: Actor,
  channel: NewChannel,
): Promise<Outcome<AuditedChange<SavedChannel>>> {
  const { name } = channel;
  const configuration = configure(channel);
  const { zones } = actor;
  const allowed = await authorizeChannelZones(client, actor, { kind: channel.kind, zones });
  if (!allowed.ok) return allowed;
  const scoped = { configuration, zones };
  const unfit = rejectHealthNotices(scoped) ?? (await rejectNewSettings(client, redis, scoped));
  if (unfit !== undefined) return unfit;
  const id = channel.id ?? (await deriveId(client, channel));
  const { kind, settings, sealed } = encryptChannelConfiguration(keyRing, id, configuration);
  const { rowCount } = await client.query(
    `INSERT INTO channels (id, kind, name, settings, sealed, zones) VALUES ($1, $2, $3, $4, $5, $6) ON CONFLICT DO NOTHING`,
    [id, kind, name, settings, sealed, zones],
  );
  if (rowCount === 0) {
    const error = { pointer: channel.id === undefined ? '/name' : '/id', detail: 'is taken by another channel' };
    return errorOutcome('channel-exists', `the channel ${id} already exists: choose another id`, [error]);
  }
  const after = { name, zones, ...auditedFields(configuration) };
  return successResult({
    result: { id, secret: configuration.kind === 'webhook' ? (configuration.secrets[0]?.secret ?? null) : null },
    audit: [{ action: 'channel.add', subject: channelAuditSubject(id), before: null, after }],
  });
}

/** Derives an id from the name. Non-Latin letters are dropped, so such names get a suffix against collisions. */
async function deriveId(client: PoolClient, { name, kind }: NewChannel): Promise<string> {
  const derived = slugifyName(name);
  if (derived !== 'unnamed' && !/(?!\p{Script=Latin})\p{L}/u.test(name)) return derived;
  const base = derived === 'unnamed' ? kind : derived.slice(0, 56);
  const { rows } = await client.query<{ id: string }>('SELECT id FROM channels WHERE starts_with(id, $1)', [base]);
  const taken = new Set(rows.map(({ id }) => id));
  let id = base;
  for (let number = 2; taken.has(id); number += 1) id = `${base}-${number}`;
  return id;
}

/**
 * Updates a channel; undefined fields are left unchanged.
 * @param expectedVersion for optimistic locking; undefined skips the check
 */
export async function changeChannel(
  { database, keyRing, redis }: ChannelStores,
  actor: Actor,
  id: string,
  { disabled, zones, ...change }: ChannelUpdate,
  expectedVersion?: number,
): Promise<Outcome<SavedChannel>> {
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    const locked = await lockChannel(client, keyRing, actor, id);
    if (!locked.ok) return locked;
    const before = locked.value;
    if (expectedVersion !== undefined && expectedVersion !== before.version) {
      const detail = `${id} was changed by someone else: expected version ${expectedVersion}, found ${before.version}`;
      return errorOutcome('version-mismatch', detail);
    }
    const overruled = await rejectOwnerConflict(client, before, { disabled, zones });
    if (overruled !== undefined) return overruled;
    const { configuration: old } = before;
    const merged = applyChange(before, change);
    if (!merged.ok) return merged;
    const { name, configuration: next } = merged.value;
    const redirected = rejectDestinationChange(old, change);
    if (redirected !== undefined) return redirected;
    if (zones !== undefined) {
      const allowed = await authorizeChannelZones(client, actor, { id, kind: old.kind, zones });
      if (!allowed.ok) return allowed;
    }
    const oldOwner = { zones: before.zones, needs_review: before.needs_review };
    const owner = zones === undefined ? oldOwner : { zones, needs_review: false };
    const scoped = { id, configuration: next, zones: owner.zones };
    const unfit = rejectHealthNotices(scoped) ?? (await rejectNewSettings(client, redis, scoped));
    // Whatever its settings, a channel can be disabled.
    if (unfit !== undefined && (next !== old || zones !== undefined)) return unfit;
    const [was, is] = [
      { name: before.name, disabled: before.disabled, ...oldOwner, ...auditedFields(old) },
      { name, disabled: disabled ?? before.disabled, ...owner, ...auditedFields(next) },
    ];
    const compared = diffFields<AuditedFields>(was, is);
    if (compared === undefined) return successResult({ result: { id, secret: null }, audit: [] });
    // Unchanged settings stay as they are stored, with any fields of a later release.
    const columns = next === old ? undefined : encryptChannelConfiguration(keyRing, id, next);
    // Clear the failure state: it described the old settings.
    await client.query(
      `UPDATE channels SET name = $2, settings = coalesce($3, settings), sealed = coalesce($4, sealed), disabled = $5,
         failing_since = NULL, failure = NULL, zones = $6, needs_review = $7, kind = coalesce($8, kind),
         version = version + 1 WHERE id = $1`,
      [id, is.name, columns?.settings, columns?.sealed, is.disabled, is.zones, is.needs_review, columns?.kind],
    );
    await client.query(
      `UPDATE deliveries SET due_at = least(due_at, now()) WHERE channel_id = $1 AND state = 'waiting' AND attempts > 0`,
      [id],
    );
    return successResult({
      result: { id, secret: null },
      audit: [{ action: 'channel.change', subject: channelAuditSubject(id), ...compared }],
    });
  });
}

function applyChange(
  { name, configuration }: StoredChannel,
  change: ChannelUpdate,
): Outcome<Pick<StoredChannel, 'name' | 'configuration'>> {
  const changed = Object.entries(change).filter(([, value]) => value !== undefined);
  // A channel whose settings would no longer pass validation can still be disabled.
  if (changed.length === 0) return successResult({ name, configuration });
  const { generated = {} } = channelDeclarationOf(configuration.kind);
  const stored = Object.entries({ name, ...configuration }).filter(([field]) => !(field in generated));
  const merged = parseInput(newChannelSchema, Object.fromEntries([...stored, ...changed]));
  return merged.ok
    ? successResult({ name: merged.value.name, configuration: configure(merged.value, configuration) })
    : merged;
}

/** Rotates a webhook's signing secret. Requests are also signed with the old secret until the overlap ends. */
export async function rotateWebhookSecret(
  { database, keyRing }: ChannelStores,
  actor: Actor,
  id: string,
  overlapS: number,
): Promise<Outcome<SavedChannel>> {
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    const locked = await lockChannel(client, keyRing, actor, id);
    if (!locked.ok) return locked;
    const channel = locked.value;
    const { configuration } = channel;
    if (configuration.kind !== 'webhook')
      return errorOutcome('schema-invalid', `${id} has no secret: only webhooks have one`);
    const fresh = newSecret();
    const nowMs = Date.now();
    const older = configuration.secrets.map(({ secret, until_ms: untilMs }) => ({
      secret,
      until_ms: Math.min(untilMs ?? Infinity, nowMs + overlapS * 1000),
    }));
    const secrets = [fresh, ...older.filter(({ until_ms: untilMs }) => untilMs > nowMs)];
    const { settings, sealed } = encryptChannelConfiguration(keyRing, id, { ...configuration, secrets });
    // Both columns must have the same form: see `toChannelColumns`.
    const update = 'UPDATE channels SET settings = $2, sealed = $3, version = version + 1 WHERE id = $1';
    await client.query(update, [id, settings, sealed]);
    const after = { overlap_s: overlapS };
    return successResult({
      result: { id, secret: fresh.secret },
      audit: [{ action: 'channel.rotate', subject: channelAuditSubject(id), before: null, after }],
    });
  });
}

/** Deletes a channel and its delivery history. Fails while a route uses it, except the route that came with an own phone. */
export async function removeChannel(
  { database, keyRing }: ChannelStores,
  actor: Actor,
  id: string,
): Promise<Outcome<null>> {
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    const locked = await lockChannel(client, keyRing, actor, id);
    if (!locked.ok) return locked;
    const channel = locked.value;
    const ownRoutes = await client.query<{ before: AuditedFields }>(
      `DELETE FROM routes WHERE id = $1 AND owner = $2 AND definition->'channels' = jsonb_build_array(id)
       RETURNING definition AS before`,
      [id, channel.owner],
    );
    const routeRemoval = { action: 'route.remove', subject: routeAuditSubject(id), after: null } as const;
    const { rows } = await client.query<{ id: string }>(
      `SELECT id FROM routes WHERE definition->'channels' ? $1
         OR EXISTS (SELECT FROM jsonb_array_elements(definition->'escalation') step WHERE step->'channels' ? $1)
       ORDER BY id LIMIT 5`,
      [id],
    );
    if (rows.length > 0) {
      return errorOutcome(
        'channel-used',
        `the channel is used by these routes: ${rows.map((route) => route.id).join(', ')}`,
      );
    }
    await client.query('DELETE FROM channels WHERE id = $1', [id]);
    const before = { name: channel.name, ...auditedFields(channel.configuration) };
    return successResult({
      result: null,
      audit: [
        ...ownRoutes.rows.map((row) => ({ ...routeRemoval, ...row })),
        { action: 'channel.remove', subject: channelAuditSubject(id), before, after: null },
      ],
    });
  });
}

async function lockChannel(
  client: PoolClient,
  keyRing: ChannelStores['keyRing'],
  actor: Actor,
  id: string,
): Promise<Outcome<StoredChannel>> {
  const allowed = await lockAndAuthorizeChannel(client, actor, id);
  if (!allowed.ok) return allowed;
  const [channel] = await loadChannels(client, keyRing, [id]);
  return channel === undefined ? channelNotFound(id) : successResult(channel);
}

/** @param before the channel's previous configuration, whose generated keys are preserved */
function configure(channel: NewChannel, before?: ChannelConfiguration): ChannelConfiguration {
  const { id: _id, name: _name, ...fields } = channel;
  if (fields.kind === 'webhook')
    return { ...fields, secrets: before?.kind === 'webhook' ? before.secrets : [newSecret()] };
  if (fields.kind === 'push') return { ...fields, ...(before?.kind === 'push' ? keysOf(before) : createVapidKeys()) };
  return fields;
}

const keysOf = ({ public_key, private_key }: ReturnType<typeof createVapidKeys>) => ({ public_key, private_key });

/** The audit log redacts values by field name, so encrypted fields and addresses are renamed to match its patterns. */
function auditedFields({ kind, ...fields }: ChannelConfiguration): AuditedFields {
  const nameOf = (field: string): string =>
    AUDITED_AS[`${kind}.${field}`] ??
    (isSealedField(kind, field) && !ALREADY_REDACTED.has(field) ? `${field}_secret` : field);
  return { kind, ...Object.fromEntries(Object.entries(fields).map(([field, value]) => [nameOf(field), value])) };
}

const ALREADY_REDACTED = new Set(['password', 'token', 'url', 'secrets']);

const AUDITED_AS: Readonly<Record<string, string>> = {
  'email.to': 'emails',
  'email.from': 'from_email',
  'email.user': 'user_email',
  'push.contact': 'contact_email',
  'twilio.from': 'from_phone',
};

type Fields = Readonly<Record<string, unknown>>;

/**
 * Rejects a change of destination unless the credentials are entered again. They are write-only, and could otherwise be
 * sent to another host.
 */
function rejectDestinationChange(
  configuration: ChannelConfiguration,
  change: ChannelUpdate,
): Outcome<never> | undefined {
  const { fields, destination } = channelDeclarationOf(configuration.kind);
  const credentials = Object.keys(fields).filter((field) => fields[field]?.access === 'credential');
  const [stored, given]: readonly [Fields, Fields] = [configuration, change];
  const changed = destination.find((field) => given[field] !== undefined && given[field] !== (stored[field] ?? null));
  const missing = credentials.filter((field) => (stored[field] ?? null) !== null && given[field] === undefined);
  if (changed === undefined || missing.length === 0) return undefined;
  const detail = `is required when ${changed} changes: enter it again`;
  const errors = missing.map((field) => ({ pointer: `/${field}`, detail }));
  return errorOutcome('schema-invalid', missing.map((field) => `${field} ${detail}`).join('; '), errors);
}
