import type { PoolClient } from 'pg';
import { DEMO_EARTHQUAKE_RULE, DEMO_SHAKING_RULE } from '../../../core/demo/demo-rules.ts';
import { type Rule, ruleSchema } from '../../../core/detection/rules/rule.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { RULES_WITH_EXTENSIONS_SQL, ruleWithExtensionsSql } from '../../alerting/rules/rule-extensions.ts';
import { insertRuleVersions } from '../../alerting/rules/write-rules.ts';
import { changeRegistry, type RegistryWriteResult } from '../../change-registry.ts';
import { writeDeviceRegistrations, type DeviceRegistration } from '../../fleet/devices/register-devices.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { AuditEvent } from '../../security/audit/audit-entry.ts';
import type { DatabaseStore } from '../../stores.ts';
import { listDemoRules, loadDemoInstallation, setDemoState } from './demo-manifest.ts';
import { writeDemoSites } from './install-sites.ts';

/** The demo's rules as release 0.2.0 stored them, without a record. An upgrade recognises them by these values. */
const RELEASED_DEMO_RULES: readonly Rule[] = [
  {
    kind: 'deviation',
    id: DEMO_SHAKING_RULE,
    scope: { metrics: ['acc_x', 'acc_y', 'acc_z'] },
    severity: 'Unknown',
    status: 'Exercise',
    headline: 'Shaking at one device',
    emits: 'trigger',
    measure: 'sta_lta',
    short_s: 0.5,
    long_s: 10,
    highpass_hz: 0.5,
    noise_floor: 0.0015,
    spike_s: 0.1,
    limit: 9,
    clear_limit: 2,
    clear_after_s: 2,
  },
  {
    kind: 'quorum',
    id: DEMO_EARTHQUAKE_RULE,
    headline: 'Earthquake',
    status: 'Exercise',
    triggers: [DEMO_SHAKING_RULE],
    k: 4,
    fraction: 0.7,
    within_m: 40_000,
    window_s: 0.5,
    clock_uncertainty_s: 0.1,
    clear_after_s: 20,
    wave: { fast_m_s: 6000, slow_m_s: 3500, depths_m: [5000, 10_000, 15_000] },
    severity: 'Moderate',
    levels: [
      { severity: 'Severe', peak: 0.5 },
      { severity: 'Extreme', peak: 2 },
    ],
    cap: { category: 'Geo', event: 'Earthquake', response_type: 'Shelter' },
  },
].map((rule) => ruleSchema.parse({ ...rule, version: 1 }));

export interface DemoManifest {
  readonly devices: readonly DeviceRegistration[];
  /** The rules as shipped. One that names no device watches those that no other rule names. */
  readonly rules: readonly Rule[];
}

/** Registers the demo's devices, sites and rules. Repeating it leaves the user's changes to them alone. */
export async function installDemo(
  stores: DatabaseStore,
  actor: Actor,
  manifest: DemoManifest,
): Promise<Outcome<RegistryWriteResult<object>>> {
  const adopted = await adoptDemo(stores, actor, manifest);
  if (!adopted.ok) return adopted;
  return await changeRegistry(stores, actor, { needs: 'admin' }, async (client, version) => {
    const record = await loadDemoInstallation(client);
    if (record?.state === 'removing')
      return errorOutcome('too-late', 'the demo is still being removed: try again when that is done');
    const known = new Set(record?.devices);
    // Known devices are listed again only for their keys, which change if the simulator's folder was lost.
    const { rows: active } = await client.query<{ id: string }>(
      'SELECT id FROM devices WHERE id IN (TABLE demo_devices) AND NOT disabled',
    );
    const keysOnly = manifest.devices
      .filter(({ id }) => active.some((device) => device.id === id))
      .map(({ id, keys, apiKeys }) => ({ id, keys, apiKeys, position: null }));
    const rekeyed = await writeDeviceRegistrations(client, actor, keysOnly, version, 'known');
    if (!rekeyed.ok) return rekeyed;
    const missing = manifest.devices.filter(({ id }) => !known.has(id));
    const added = await writeDeviceRegistrations(client, actor, missing, version, 'new');
    if (!added.ok) return added;
    await client.query('INSERT INTO demo_devices SELECT unnest($1::text[])', [missing.map(({ id }) => id)]);
    await setDemoState(client, 'installed');
    await client.query('UPDATE demo SET started_at = now()');
    const sites = await writeDemoSites(client, actor, manifest.devices, version);
    if (!sites.ok) return sites;
    const audit = [...rekeyed.value.audit, ...added.value.audit, ...sites.value];
    if (missing.length === 0) return successResult({ result: {}, audit });

    const own = (await listDemoRules(client)).filter(({ kept }) => kept === null);
    const { rows: taken } = await client.query<{ id: string }>('SELECT DISTINCT id FROM rules WHERE id <> ALL($1)', [
      own.map(({ rule }) => rule),
    ]);
    // Only the rules of the added devices: an upgrade must not restore others that the user has deleted or disabled.
    const addedIds = missing.map(({ id }) => id);
    const rules = manifest.rules.filter(
      (rule) => !taken.some(({ id }) => id === rule.id) && watchedBy(rule, manifest, addedIds).length > 0,
    );
    const written = await writeScopedRules(client, actor, manifest, rules, version);
    return written.ok ? successResult({ result: {}, audit: [...audit, ...written.value] }) : written;
  });
}

/** Records a demo that was installed without a stored manifest, and confines its rules to its devices. Deletes nothing. */
export async function adoptDemo(
  stores: DatabaseStore,
  actor: Actor,
  manifest: DemoManifest,
): Promise<Outcome<RegistryWriteResult<object>>> {
  return await changeRegistry(stores, actor, { needs: 'admin' }, async (client, version) => {
    // A device is the demo's only if it was created with the demo's key. One that merely shares its id was there before.
    const adopted = await client.query(
      `INSERT INTO demo_devices
       SELECT d.id FROM devices d JOIN device_keys k ON k.device_id = d.id AND k.created_at = d.created_at
       WHERE k.thumbprint = ANY($1) ON CONFLICT DO NOTHING`,
      [manifest.devices.flatMap(({ keys }) => keys.map(({ thumbprint }) => thumbprint))],
    );
    const record = await loadDemoInstallation(client);
    const isFirst = record === undefined || adopted.rowCount !== 0;
    const unscoped =
      (await recordUnscopedRules(client, RELEASED_DEMO_RULES, isFirst)) +
      (await recordUnscopedRules(client, manifest.rules, isFirst));
    if (adopted.rowCount === 0 && unscoped === 0) return successResult({ result: {}, audit: [] });
    if (record?.state !== 'removing') await setDemoState(client, 'installed');
    const stored = await listDemoRules(client);
    const rules = manifest.rules.flatMap((rule) => {
      const found = stored.find((each) => each.rule === rule.id);
      return found?.kept === null ? [{ ...rule, enabled: found.enabled }] : [];
    });
    const written = await writeScopedRules(client, actor, manifest, rules, version);
    return written.ok ? successResult({ result: {}, audit: written.value }) : written;
  });
}

/**
 * Records the stored rules that equal these as the demo's, and returns how many. Recorded rules are matched again after a
 * rollback, which rewrites them without their scope. Such a rewrite may keep the recorded extensions.
 */
async function recordUnscopedRules(client: PoolClient, rules: readonly Rule[], isFirst: boolean): Promise<number> {
  const { rows } = await client.query(
    `INSERT INTO demo_rules
       SELECT DISTINCT ON (given.id) given.id, shipped.definition
       FROM json_to_recordset($1) AS given (id text, definition jsonb)
       LEFT JOIN demo_rules recorded ON recorded.rule_id = given.id
       CROSS JOIN LATERAL (
         VALUES (given.definition), (${ruleWithExtensionsSql('given.definition', 'recorded.definition')} || given.definition)
       ) shipped (definition)
       JOIN (SELECT * FROM ${RULES_WITH_EXTENSIONS_SQL}) r ON r.id = given.id AND r.definition - 'mutes' = shipped.definition - 'mutes'
       WHERE $2 OR (recorded.rule_id IS NOT NULL AND r.version = (SELECT version FROM current_rules WHERE id = r.id))
       ORDER BY given.id, r.version DESC
       ON CONFLICT (rule_id) DO UPDATE SET definition = excluded.definition WHERE demo_rules.definition <> excluded.definition
       RETURNING rule_id`,
    [formatDefinitions(rules), isFirst],
  );
  return rows.length;
}

/** Writes the rules for the demo's devices only, or disabled if it has none for them. */
async function writeScopedRules(
  client: PoolClient,
  actor: Actor,
  manifest: DemoManifest,
  rules: readonly Rule[],
  registryVersion: string,
): Promise<Outcome<readonly AuditEvent[]>> {
  const installed = (await loadDemoInstallation(client))?.devices ?? [];
  const scoped = rules.map((rule) => {
    const devices = watchedBy(rule, manifest, installed);
    return devices.length === 0 ? { ...rule, enabled: false } : scopeTo(rule, devices);
  });
  await client.query(
    `INSERT INTO demo_rules SELECT * FROM json_to_recordset($1) AS given (id text, definition jsonb)
     ON CONFLICT (rule_id) DO UPDATE SET definition = excluded.definition`,
    [formatDefinitions(scoped)],
  );
  return await insertRuleVersions(client, actor, scoped, registryVersion);
}

const devicesNamedBy = (rule: Rule): readonly string[] | undefined =>
  'scope' in rule ? rule.scope.devices : undefined;

/** Those of the given demo devices that a shipped rule is meant for. */
function watchedBy(rule: Rule, { rules }: DemoManifest, devices: readonly string[]): string[] {
  const named = devicesNamedBy(rule);
  if (named !== undefined) return devices.filter((id) => named.includes(id));
  return devices.filter((id) => !rules.some((other) => devicesNamedBy(other)?.includes(id) === true));
}

/** A quorum has no scope of its own: it sees only what its trigger rules see. */
function scopeTo<T extends Rule>(rule: T, devices: string[]): T {
  return 'scope' in rule ? { ...rule, scope: { ...rule.scope, devices } } : rule;
}

function formatDefinitions(rules: readonly Rule[]): string {
  return JSON.stringify(
    rules.map(({ version: _version, enabled: _enabled, ...definition }) => ({ id: definition.id, definition })),
  );
}
