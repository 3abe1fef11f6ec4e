import { createECDH, randomBytes } from 'node:crypto';
import type { PoolClient } from 'pg';
import { newChannelSchema, type ChannelChange, type NewChannel } from '../../contracts/operations/channels.ts';
import { accept } from '../../core/result.ts';
import { idFromName } from '../../core/text/id-from-name.ts';
import type { Actor } from '../actor.ts';
import { compareMembers, type AuditedMembers } from '../audit/audit-entry.ts';
import { changeWithAudit } from '../change-with-audit.ts';
import { parseInput, refuse, type Outcome } from '../outcome.ts';
import {
  loadChannels,
  noSuchChannel,
  sealConfiguration,
  subjectOfChannel,
  type ChannelConfiguration,
  type ChannelStores,
  type StoredChannel,
  type WebhookSecret,
} from './stored-channel.ts';
import { authorizeChannel, authorizeChannelZones } from './channel-scope.ts';
import { refuseRedirect } from './refuse-redirect.ts';

export interface KeptChannel {
  readonly id: string;
  /** What a webhook is signed with, told this once; null for other kinds. */
  readonly secret: string | null;
}

const newSecret = (): WebhookSecret => ({ secret: `whsec_${randomBytes(32).toString('base64')}`, until_ms: null });

export async function addChannel(
  { database, keyRing }: ChannelStores,
  actor: Actor,
  channel: NewChannel,
): Promise<Outcome<KeptChannel>> {
  const { id = idFromName(channel.name), name } = channel;
  const configuration = configure(channel);
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    const { zones } = actor;
    const allowed = await authorizeChannelZones(client, actor, { kind: channel.kind, zones });
    if (!allowed.ok) return allowed;
    const { settings, sealed } = sealConfiguration(keyRing, id, configuration);
    const { rowCount } = await client.query(
      `INSERT INTO channels (id, kind, name, settings, sealed, zones) VALUES ($1, $2, $3, $4, $5, $6) ON CONFLICT DO NOTHING`,
      [id, channel.kind, name, settings, sealed, zones],
    );
    if (rowCount === 0) return refuse('channel-exists', `the channel ${id} already exists: choose another id`);
    const after = { name, zones, ...auditedMembers(configuration) };
    return accept({
      result: { id, secret: configuration.kind === 'webhook' ? (configuration.secrets[0]?.secret ?? null) : null },
      facts: [{ action: 'channel.add', subject: subjectOfChannel(id), before: null, after }],
    });
  });
}

/** What is undefined stays. @param seen the version that the actor has seen; undefined: whatever it is */
export async function changeChannel(
  { database, keyRing }: ChannelStores,
  actor: Actor,
  id: string,
  { disabled, zones, ...change }: ChannelChange,
  seen?: number,
): Promise<Outcome<KeptChannel>> {
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    const locked = await lockChannel(client, keyRing, actor, id);
    if (!locked.ok) return locked;
    const before = locked.value;
    if (seen !== undefined && seen !== before.version) {
      const detail = `${id} was changed by somebody else: version ${seen} was seen, and it is ${before.version}`;
      return refuse('version-mismatch', detail);
    }
    const { configuration: old } = before;
    const made =
      old.kind === 'email' ? {} : old.kind === 'webhook' ? { secrets: 0 } : { public_key: 0, private_key: 0 };
    const given = Object.entries({ name: before.name, ...old }).filter(([member]) => !(member in made));
    const changed = Object.entries(change).filter(([, value]) => value !== undefined);
    const merged = parseInput(newChannelSchema, Object.fromEntries([...given, ...changed]));
    if (!merged.ok) return merged;
    const redirected = refuseRedirect(old, change);
    if (redirected !== undefined) return redirected;
    if (zones !== undefined) {
      const allowed = await authorizeChannelZones(client, actor, { id, kind: old.kind, zones });
      if (!allowed.ok) return allowed;
    }
    const oldOwner = { zones: before.zones, needs_review: before.needs_review };
    const owner = zones === undefined ? oldOwner : { zones, needs_review: false };
    const next = configure(merged.value, old);
    const [was, is] = [
      { name: before.name, disabled: before.disabled, ...oldOwner, ...auditedMembers(old) },
      { name: merged.value.name, disabled: disabled ?? before.disabled, ...owner, ...auditedMembers(next) },
    ];
    const compared = compareMembers<AuditedMembers>(was, is);
    if (compared === undefined) return accept({ result: { id, secret: null }, facts: [] });
    const { settings, sealed } = sealConfiguration(keyRing, id, next);
    // Whether it works is to be seen anew.
    await client.query(
      `UPDATE channels SET name = $2, settings = $3, sealed = $4, disabled = $5, failing_since = NULL, failure = NULL,
         zones = $6, needs_review = $7, version = version + 1 WHERE id = $1`,
      [id, is.name, settings, sealed, is.disabled, is.zones, is.needs_review],
    );
    await client.query(
      `UPDATE deliveries SET due_at = least(due_at, now()) WHERE channel_id = $1 AND state = 'waiting' AND attempts > 0`,
      [id],
    );
    return accept({
      result: { id, secret: null },
      facts: [{ action: 'channel.change', subject: subjectOfChannel(id), ...compared }],
    });
  });
}

/** A new secret for a webhook. What is sent is signed with the one before too until the overlap ends. */
export async function rotateSecret(
  { database, keyRing }: ChannelStores,
  actor: Actor,
  id: string,
  overlapS: number,
): Promise<Outcome<KeptChannel>> {
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    const locked = await lockChannel(client, keyRing, actor, id);
    if (!locked.ok) return locked;
    const channel = locked.value;
    const { configuration } = channel;
    if (configuration.kind !== 'webhook')
      return refuse('schema-invalid', `${id} has no secret: only webhooks have one`);
    const fresh = newSecret();
    const nowMs = Date.now();
    const older = configuration.secrets.map(({ secret, until_ms: untilMs }) => ({
      secret,
      until_ms: Math.min(untilMs ?? Infinity, nowMs + overlapS * 1000),
    }));
    const secrets = [fresh, ...older.filter(({ until_ms: untilMs }) => untilMs > nowMs)];
    const { sealed } = sealConfiguration(keyRing, id, { ...configuration, secrets });
    await client.query('UPDATE channels SET sealed = $2, version = version + 1 WHERE id = $1', [id, sealed]);
    const after = { overlap_s: overlapS };
    return accept({
      result: { id, secret: fresh.secret },
      facts: [{ action: 'channel.rotate', subject: subjectOfChannel(id), before: null, after }],
    });
  });
}

/** With all that was told by it. Routes have to name another one first. */
export async function removeChannel(
  { database, keyRing }: ChannelStores,
  actor: Actor,
  id: string,
): Promise<Outcome<null>> {
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    const locked = await lockChannel(client, keyRing, actor, id);
    if (!locked.ok) return locked;
    const channel = locked.value;
    const { rows } = await client.query<{ id: string }>(
      `SELECT id FROM routes WHERE definition->'channels' ? $1
         OR EXISTS (SELECT FROM jsonb_array_elements(definition->'escalation') step WHERE step->'channels' ? $1)
       ORDER BY id LIMIT 5`,
      [id],
    );
    if (rows.length > 0) {
      return refuse('channel-used', `routes use it: ${rows.map((route) => route.id).join(', ')}`);
    }
    await client.query('DELETE FROM channels WHERE id = $1', [id]);
    const before = { name: channel.name, ...auditedMembers(channel.configuration) };
    return accept({
      result: null,
      facts: [{ action: 'channel.remove', subject: subjectOfChannel(id), before, after: null }],
    });
  });
}

async function lockChannel(
  client: PoolClient,
  keyRing: ChannelStores['keyRing'],
  actor: Actor,
  id: string,
): Promise<Outcome<StoredChannel>> {
  const allowed = await authorizeChannel(client, actor, id);
  if (!allowed.ok) return allowed;
  const [channel] = await loadChannels(client, keyRing, [id]);
  return channel === undefined ? noSuchChannel(id) : accept(channel);
}

/** @param before of the same channel, whose own keys stay */
function configure(channel: NewChannel, before?: ChannelConfiguration): ChannelConfiguration {
  const { id: _id, name: _name, ...members } = channel;
  switch (members.kind) {
    case 'email':
      return members;
    case 'webhook':
      return { ...members, secrets: before?.kind === 'webhook' ? before.secrets : [newSecret()] };
    case 'push':
      return { ...members, ...(before?.kind === 'push' ? keysOf(before) : createVapidKeys()) };
  }
}

const keysOf = ({ public_key, private_key }: ReturnType<typeof createVapidKeys>) => ({ public_key, private_key });

/** RFC 8292: a point and a number of P-256, base64url. */
function createVapidKeys(): { readonly public_key: string; readonly private_key: string } {
  const curve = createECDH('prime256v1');
  curve.generateKeys();
  return {
    public_key: curve.getPublicKey('base64url'),
    private_key: Buffer.from(curve.getPrivateKey('hex').padStart(64, '0'), 'hex').toString('base64url'),
  };
}

/** In names that the audit conceals where it has to. */
function auditedMembers(configuration: ChannelConfiguration): AuditedMembers {
  const { kind, ...members } = configuration;
  const audited = Object.entries(members).map(([name, value]): [string, unknown] => [AUDITED_AS[name] ?? name, value]);
  return { kind, ...Object.fromEntries(audited) };
}

const AUDITED_AS: Readonly<Record<string, string>> = {
  to: 'emails',
  from: 'from_email',
  user: 'user_email',
  contact: 'contact_email',
  private_key: 'private_key_secret',
};
