import type {
  GatewayEnrolRequest,
  GatewaySyncReply,
  GatewaySyncRequest,
  SyncedAdoption,
} from '../../../contracts/protocol/gateway.ts';
import { successResult } from '../../../core/result.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import type { Actor } from '../../actor.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import { appendAudit } from '../../security/audit/append-audit.ts';
import type { DatabaseStore, Stores } from '../../stores.ts';
import { VOIDED_RANGES_SQL } from '../voids/list-voids.ts';
import { saveSentLabels } from '../metrics/metric-labels.ts';
import { saveDescriptions } from '../metrics/value-units.ts';
import { saveGatewayReport } from './gateway-reports.ts';
import { saveOrigins } from './sensor-origins.ts';
import { listOutdatedAlarms, readRuleRevisions } from './rule-revisions.ts';
import { gatewayAuditSubject, hashGatewaySecret } from './stored-gateway.ts';
import { listVotingMetrics } from './voting-metrics.ts';

/** Audit identity of a gateway. It has no zones, so no other operation would show it anything. */
export function gatewayActor(gateway: string, from: string | null): Actor {
  return { name: `gateway:${gateway}`, via: 'api', from, role: 'viewer', zones: [] };
}

/** Exchanges a one-time token for the secret that the gateway generated, and returns the gateway's id. */
export async function enrolGateway(
  { database }: DatabaseStore,
  { token, secret }: GatewayEnrolRequest,
  from: string | null,
): Promise<Outcome<string>> {
  const hashes = [hashGatewaySecret(token), hashGatewaySecret(secret)];
  return await inTransaction(database, async (client) => {
    const { rows } = await client.query<{ id: string; is_repeat: boolean }>(
      `SELECT id, secret_hash IS NOT NULL AS is_repeat FROM gateways
       WHERE token_hash = $1 AND revoked_at IS NULL AND (secret_hash = $2 OR
         secret_hash IS NULL AND token_expires_at > now() AND NOT EXISTS (SELECT FROM gateways WHERE secret_hash = $2))
       FOR UPDATE`,
      hashes,
    );
    const [gateway] = rows;
    if (gateway === undefined)
      return errorOutcome(
        'unauthorized',
        'the token is unknown, expired or already used: add a gateway to get a new one',
      );
    const { id } = gateway;
    if (gateway.is_repeat) return successResult(id);
    await client.query('UPDATE gateways SET secret_hash = $2, enrolled_at = now() WHERE token_hash = $1', hashes);
    const event = {
      action: 'gateway.enrol',
      subject: gatewayAuditSubject(id),
      before: null,
      after: { enrolled: true },
    } as const;
    await appendAudit(client, gatewayActor(id, from), [event]);
    return successResult(id);
  });
}

export const rejectGatewayCredential = () =>
  errorOutcome('unauthorized', 'this gateway is unknown or revoked: add a gateway to get a new token');

/** Returns the id of the gateway that has this secret. */
export async function authenticateGateway({ database }: DatabaseStore, secret: string): Promise<Outcome<string>> {
  const { rows } = await database.query<{ id: string }>(
    'SELECT id FROM gateways WHERE secret_hash = $1 AND revoked_at IS NULL',
    [hashGatewaySecret(secret)],
  );
  return rows[0] === undefined ? rejectGatewayCredential() : successResult(rows[0].id);
}

const OWN_DEVICES = 'gateway_devices a JOIN devices d ON d.id = a.device_id WHERE a.gateway_id = $1';

/** A gateway may describe and label only its own devices. */
async function saveOwnDescriptions(
  { database }: DatabaseStore,
  gateway: string,
  { descriptions = [], labels = [] }: GatewaySyncRequest,
): Promise<void> {
  if (descriptions.length + labels.length === 0) return;
  const { rows } = await database.query<{ id: string }>(`SELECT d.id FROM ${OWN_DEVICES}`, [gateway]);
  const own = new Set(rows.map(({ id }) => id));
  const isOwn = ({ device }: { readonly device: string }): boolean => own.has(device);
  const stated = descriptions.filter(isOwn).map((each) => ({ ...each, isStated: true, isAnnounced: true }));
  await saveDescriptions(database, stated);
  await saveSentLabels(database, labels.filter(isOwn));
}

/** Saves an authenticated gateway's report, and returns its adoptions if they have changed. Disabled devices are left out. */
export async function syncGateway(
  { database, redis }: Stores,
  gateway: string,
  request: GatewaySyncRequest,
): Promise<Omit<GatewaySyncReply, 'ingest_url'>> {
  const sendInventory = await saveGatewayReport(redis, gateway, request);
  await saveOwnDescriptions({ database }, gateway, request);
  await saveOrigins(database, gateway, request.origins);
  // Read the revision first: a change between the two queries is then sent again instead of being missed.
  const versions = await database.query<{ revision: number }>(
    `SELECT coalesce(max(d.registry_version), 0)::float8 AS revision FROM ${OWN_DEVICES}`,
    [gateway],
  );
  const withheld = await listOutdatedAlarms(database, gateway, request.status.version);
  const reply = {
    gateway,
    revision: versions.rows[0]?.revision ?? 0,
    send_inventory: sendInventory,
    voting_metrics: await listVotingMetrics(database),
    rule_revisions: await readRuleRevisions({ database, redis }, withheld),
  };
  if (reply.revision === request.revision) return reply;
  const { rows: adopted } = await database.query<SyncedAdoption>(
    `SELECT a.sensor, a.device_id AS device, a.model, a.fields, a.key_id, coalesce(${VOIDED_RANGES_SQL}, '[]') AS voided,
       (SELECT coalesce(json_object_agg(m.name, m.unit), '{}') FROM metrics m WHERE m.device_id = d.id) AS metrics,
       (SELECT coalesce(json_object_agg(u.metric, u.unit), '{}') FROM metric_descriptions u
        WHERE u.device_id = d.id AND u.is_stated) AS stated_units,
       (SELECT coalesce(json_object_agg(u.metric, u.counter), '{}') FROM metric_descriptions u
        WHERE u.device_id = d.id AND u.counter IS NOT NULL) AS counters,
       (SELECT coalesce(json_object_agg(l.name, l.reported_json::json), '{}') FROM sent_labels l WHERE l.device_id = d.id) AS labels,
       a.origin, coalesce(a.metric_origins, '{}') AS metric_origins, extract(epoch FROM d.replaced_at)::float8 AS replaced_at
     FROM ${OWN_DEVICES} AND NOT d.disabled ORDER BY d.id`,
    [gateway],
  );
  return { ...reply, adopted };
}
