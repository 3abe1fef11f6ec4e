import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newDrillSchema } from '../../../contracts/operations/drills.ts';
import { loadTownSetup } from '../../../control/fleet/overview/town-setup.ts';
import { changeChannel, rotateWebhookSecret } from '../../../control/notifications/channels/change-channels.ts';
import { isSealedField } from '../../../control/notifications/channels/configuration.ts';
import { listChannels } from '../../../control/notifications/channels/list-channels.ts';
import { sendTestNotification } from '../../../control/notifications/channels/send-test.ts';
import { loadChannels } from '../../../control/notifications/channels/stored-channel.ts';
import { findDelivery } from '../../../control/notifications/deliveries/deliveries.ts';
import { planPublicDrill } from '../../../control/notifications/drills/public-drill-plan.ts';
import { startDrill } from '../../../control/notifications/drills/start-drill.ts';
import { loadRoutingRows, toNotificationRoutingState } from '../../../control/system/health/read-routing.ts';
import { readMigration, splitMigration } from '../../../platform/postgres/migration-files.ts';
import { storeQuorums } from '../../../testbed/alerts/quorums.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';

const ID = 'town';
const CHANNELS = [
  { kind: 'mqtt', url: 'mqtt://broker.example.org', user: 'town', password: 'hunter2' },
  { kind: 'webhook', preset: 'shelly', url: 'http://relay.example.org' },
  { kind: 'pagerduty', routing_key: 'a'.repeat(32) },
];

/** As release 0.9.0 stores a channel: under its own kind, and without a key around its fields. */
async function storePlainly({ stores: { database }, keyRing }: Notifying): Promise<void> {
  const [{ configuration } = assert.fail()] = await loadChannels(database, keyRing);
  const { kind, ...fields } = configuration;
  const pick = (isSealed: boolean) =>
    JSON.stringify(
      Object.fromEntries(Object.entries(fields).filter(([name]) => isSealedField(kind, name) === isSealed)),
    );
  const sealed = keyRing.seal(pick(true), { table: 'channels', column: 'sealed', row: ID });
  await database.query('UPDATE channels SET kind = $1, settings = $2, sealed = $3', [kind, pick(false), sealed]);
}

async function observe({ stores, accounts, keyRing }: Notifying) {
  const { delivery } = valueOf(await sendTestNotification(stores, ADMIN, ID));
  const drill = { name: 'Drill', to: { people: ['ana'] }, channels: [ID], time_zone: 'UTC', at_night: true };
  const ofOtherZone = valueOf(await listChannels(accounts, { ...ADMIN, zones: ['other'] }, { limit: 10 }));
  const routing = toNotificationRoutingState(await loadRoutingRows(stores.database));
  return {
    configuration: (await loadChannels(stores.database, keyRing))[0]?.configuration,
    kindOfDelivery: valueOf(await findDelivery(stores, ADMIN, delivery)).channel.kind,
    addressesPeople: (await startDrill(stores, ADMIN, newDrillSchema.parse(drill))).ok,
    isSeenByOtherZone: ofOtherZone.items.length > 0,
    hasRecipients: routing.channels.get(ID)?.hasRecipients,
    siren: (await loadTownSetup(stores)).siren,
    getsPublicDrills: valueOf(await planPublicDrill(stores, ADMIN, 'town')).routes.length > 0,
  };
}

for (const input of CHANNELS) {
  test(`a ${input.preset ?? input.kind} channel works the same if it is stored plainly, and an edit stores it for 0.7.0`, async () => {
    await using platform = await openNotifying();
    const { accounts } = platform;
    const { database } = platform.stores;
    await storeQuorums(database);
    await database.query(`
      INSERT INTO places (id, name, position, registry_version) VALUES ('town', 'Town', 'POINT(-98.8 16.9)', 1);
      INSERT INTO zones (id, name, area, registry_version)
      VALUES ('coast', 'Coast', ST_Multi(ST_MakeEnvelope(-100, 16, -98, 18, 4326)), 1)`);
    await platform.addPerson('ana');
    await platform.addChannel({ id: ID, name: 'Town', ...input });
    await platform.addRoute({ id: 'coast', zones: ['coast'], status: ['Actual'], channels: [ID] });
    await platform.projectRegistry();
    const readColumns = async () => (await database.query('SELECT kind, settings FROM channels')).rows as unknown;
    const [columns, expected] = [await readColumns(), await observe(platform)];
    const isSiren = input.kind !== 'pagerduty';
    assert.deepEqual(expected, {
      configuration: expected.configuration,
      kindOfDelivery: 'webhook',
      addressesPeople: false,
      isSeenByOtherZone: false,
      hasRecipients: true,
      siren: isSiren ? 'done' : 'todo',
      getsPublicDrills: isSiren,
    });

    await storePlainly(platform);
    assert.deepEqual(await observe(platform), expected);
    if (input.kind !== 'webhook') {
      const { down = '' } = splitMigration(await readMigration('0092_channel_kinds'));
      await assert.rejects(database.query(down), /channels_kind_check/);
    }

    valueOf(await changeChannel(accounts, ADMIN, ID, { name: 'Renamed' }));
    assert.deepEqual([await readColumns(), await observe(platform)], [columns, expected]);
    if (input.kind !== 'webhook') return;

    await storePlainly(platform);
    const { secret } = valueOf(await rotateWebhookSecret(accounts, ADMIN, ID, 0));
    const rotated = { ...expected.configuration, secrets: [{ secret, until_ms: null }] };
    assert.deepEqual([await readColumns(), (await observe(platform)).configuration], [columns, rotated]);
  });
}
