import type { DemoRemoval } from '../../../contracts/api/demo.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { changeRegistry } from '../../change-registry.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore, Stores } from '../../stores.ts';
import {
  INVOLVES_DEMO_DEVICE_SQL,
  IS_SIMULATED_ALERT_SQL,
  loadDemoInstallation,
  setDemoState,
} from './demo-manifest.ts';
import { stopDemoFleet } from './demo.ts';
import { listRulesOfRemoval, listSitesOfRemoval } from './removal-lists.ts';

export async function previewDemoRemoval({ database }: DatabaseStore, actor: Actor): Promise<Outcome<DemoRemoval>> {
  if (actor.role !== 'admin' || actor.zones !== null)
    return errorOutcome('forbidden', 'only a global admin can remove the demo');
  const record = await loadDemoInstallation(database);
  if (record === undefined) return errorOutcome('not-found', 'this installation has no demo');
  const rules = await listRulesOfRemoval({ database });
  const sites = await listSitesOfRemoval({ database });
  const { rows } = await database.query<{ simulated: number; involved: number }>(
    `SELECT count(*) FILTER (WHERE ${IS_SIMULATED_ALERT_SQL})::int AS simulated, count(*)::int AS involved
     FROM alerts a WHERE EXISTS (TABLE demo_devices) AND ${INVOLVES_DEMO_DEVICE_SQL}`,
  );
  const { simulated = 0, involved = 0 } = rows[0] ?? {};
  return successResult({
    state: record.state,
    devices: [...record.devices],
    rules: rules.flatMap(({ rule, kept }) => (kept === null ? [rule] : [])),
    ...(sites.length > 0 && { sites: sites.map(({ name }) => name) }),
    alerts: simulated,
    kept: {
      rules: rules.flatMap(({ rule, kept }) => (kept === null ? [] : [{ rule, reason: kept }])),
      alerts: involved - simulated,
    },
  });
}

/**
 * Stops the simulator, retires its devices and records the choice. A worker then deletes the data in batches, and resumes after a
 * restart (services/worker/removal).
 */
export async function removeDemo(stores: Stores, actor: Actor): Promise<Outcome<DemoRemoval>> {
  const preview = await previewDemoRemoval(stores, actor);
  if (!preview.ok || preview.value.state !== 'installed') return preview;
  // Stop the simulator first, so that its last messages are not recorded as rejected.
  await stopDemoFleet(stores);
  const requested = await changeRegistry(
    stores,
    actor,
    { needs: 'admin', revokesAccess: true },
    async (client, version) => {
      await setDemoState(client, 'removing');
      await client.query(
        `UPDATE devices SET disabled = true, retired_at = coalesce(retired_at, now()), registry_version = $1
       WHERE id IN (TABLE demo_devices)`,
        [version],
      );
      const { devices, rules, alerts } = preview.value;
      const before = { devices: devices.length, rules, alerts };
      return successResult({
        result: {},
        audit: [{ action: 'demo.remove', subject: 'demo:fleet', before, after: null }],
      });
    },
  );
  return requested.ok ? successResult({ ...preview.value, state: 'removing' }) : requested;
}
