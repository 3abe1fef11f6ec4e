import assert from 'node:assert/strict';
import type { AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { acknowledgeAlert } from '../../../control/alerting/alerts/operate-alerts.ts';
import { addComment } from '../../../control/alerting/alerts/comments.ts';
import { addAccount } from '../../../control/identity/accounts/register-account.ts';
import { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import { ReadingsStore } from '../../../services/worker/persist/readings-store.ts';
import { evenTimes, rowPack } from '../../../testbed/readings/waveforms.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { transitionRequest } from '../../../testbed/alerts/alert-requests.ts';
import { ADMIN, actorWith, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../eventually.ts';
import { FENCE } from '../held.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { startStoringAlerts } from '../storing-alerts.ts';
import type { WorkerStores } from '../worker-stores.ts';
import { SCENE_KEY_RING, type Scene } from './open-scene.ts';

export const usOf = (iso: string): number => Date.parse(iso) * 1000;
const STEP_US = 600e6;

/** Readings that differ from the usual 4 °C. Madrid's 26 October 2025 has 25 hours, from 22:00 to 23:00 UTC. */
const UNUSUAL = new Map([
  [usOf('2025-10-25T18:20:00Z'), 3],
  [usOf('2025-10-25T18:30:00Z'), 2.5],
  [usOf('2025-10-26T10:00:00Z'), 8.5],
  [usOf('2025-10-26T10:10:00Z'), 9],
  [usOf('2025-10-26T10:20:00Z'), 11.25],
  [usOf('2025-10-26T22:50:00Z'), -1.5],
]);

function temperaturePack(device: string, timesUs: readonly number[]): AdmittedPack {
  const temperature = (timeUs: number): number => UNUSUAL.get(timeUs) ?? 4;
  return { ...rowPack({ device, timesUs, metrics: { temperature } }), units: ['Cel'] };
}

/**
 * `fridge-1` reports every ten minutes from 25 to 27 October 2025 in Madrid, except from 06:00 to 08:00 UTC on the
 * 27th. It has one excursion, which the operator `ana` acknowledges and comments on. `fridge-2` never reports.
 */
export const COLD_STORE: Scene = { name: 'cold store', build };

async function build(stores: WorkerStores): Promise<void> {
  const { database, redis } = stores;
  const account = { handle: 'ana', name: 'Ana Ruiz', email: null, role: 'operator', zones: null } as const;
  valueOf(await addAccount({ database, keyRing: KeyRing.parse(SCENE_KEY_RING) }, ADMIN, account));
  const registry = new Registry(database);
  await registry.registerDevices([
    deviceRegistration('fridge-1', { name: 'Cámara 1', site: 'Kitchen' }),
    deviceRegistration('fridge-2', { name: '=Freezer; "two"' }),
  ]);
  const hold = { limit: 8, clear_limit: 8, duration_s: 600 };
  await registry.applyRules([thresholdRule({ id: 'warm', scope: { metrics: ['temperature'] }, ...hold })]);
  const times = evenTimes(usOf('2025-10-24T22:00:00Z'), 73 * 6, STEP_US).filter(
    (us) => us <= usOf('2025-10-27T06:00:00Z') || us >= usOf('2025-10-27T08:00:00Z'),
  );
  await new ReadingsStore(database, 1).store([temperaturePack('fridge-1', times)]);

  await using _storing = await startStoringAlerts(stores);
  const append = async (kind: 'raised' | 'cleared', cause: number, time: string, value: number) => {
    const readings = [{ device: 'fridge-1', metric: 'temperature', time_us: usOf(time), value }];
    const request = transitionRequest(kind, cause, {
      rule: 'warm',
      subject: 'fridge-1',
      headline: 'Too warm',
      status: 'Actual',
      at_us: usOf(time),
      evidence: { rule_version: 1, limit: 8, readings },
    });
    return (await new AlertLog(redis).append(request, FENCE))?.alert_id;
  };
  const id = (await append('raised', 1, '2025-10-26T10:10:00Z', 9)) ?? '';
  const untilStored = (state: string) =>
    eventually(async () => assert.deepEqual((await database.query('SELECT state FROM alerts')).rows, [{ state }]));
  await untilStored('active');
  const ana = { ...actorWith(account), name: 'operator:ana' } as const;
  valueOf(await acknowledgeAlert(stores, ana, id, { note: 'Door was ajar' }));
  valueOf(await addComment(stores, ana, id, { text: 'Moved the <b>fish</b> to fridge 2' }));
  await append('cleared', 2, '2025-10-26T10:30:00Z', 4);
  await untilStored('cleared');
}
