import assert from 'node:assert/strict';
import { test } from 'node:test';
import { z } from 'zod';
import { checkStorage, checkDiskFullForecast } from '../../../cli/system/doctor/storage-check.ts';
import { RETENTION_TABLES, retentionDaysOf } from '../../../control/system/retention/policies.ts';
import { retentionSettings } from '../../../platform/config/fragments.ts';
import { RowRetention } from '../../../services/worker/retention/row-retention.ts';
import { recordDatabaseSize } from '../../../services/worker/retention/record-database-size.ts';
import { unheardObservers } from '../../support/worker-observers.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';

/** Tables whose size follows the configuration or the number of devices and people, or whose rows expire by themselves. */
const BOUNDED =
  `account_countries account_identities accounts api_keys archive_holds archive_unused_objects audit_head channels chunk_ranges chunk_storage demo demo_devices demo_rules device_clocks
  archive_blocks device_config_key device_configs firmware_images firmware_pieces rollout_devices rollouts
  calibrations device_keys device_maintenance devices enrolment_tokens gateway_devices gateways
  invitations ip_blocks log_epochs machine_tokens metrics newest_positions packed_ranges places proofs prover
  push_subscriptions recovery_codes registry_state report_emails report_schedules resident_push_key resident_push_subscribers
  route_accounts routes rules schema_migrations sessions sign_in_links spatial_ref_sys stopped_mails
  former_positions former_statuses premises public_page sample_rates station_codes street_map allowed_addresses data_centres subscribers zones
  catalogue_events doubted_alerts track_record_settings erased_devices installation reading_voids voided_hours
  metric_descriptions sent_labels counter_restarts`.split(/\s+/);

test('every table has a retention policy or is bounded', async () => {
  await using stores = await openWorkerStores();
  const { rows } = await stores.database.query(
    `SELECT relname FROM pg_class
     WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'p') AND NOT relispartition AND relname <> ALL($1)`,
    [[...RETENTION_TABLES, ...BOUNDED]],
  );
  assert.deepEqual(rows, []);
});

const HISTORY = `
  INSERT INTO channels (id, kind, name, settings, sealed) VALUES ('siren', 'webhook', 'Siren', '{}', '');
  INSERT INTO alerts (id, rule_id, subject, version, state, severity, status, headline, raised_at, ended_at, updated_at)
  SELECT gen_random_uuid(), 'rule', subject, 1, state, 'Minor', 'Actual', '', now() - interval '99 days',
         CASE WHEN state <> 'active' THEN now() - age END, now() - age
  FROM (VALUES ('old', 'cleared', interval '40 days'), ('recent', 'cleared', '20 days'), ('active', 'active', '99 days'),
               ('unsent', 'cleared', '40 days')) given (subject, state, age);
  INSERT INTO alert_transitions SELECT id, 1, subject, 'raised', '', raised_at, raised_at, '{}' FROM alerts;
  INSERT INTO alert_comments (alert_id, author, text) SELECT id, 'ana', 'text' FROM alerts;
  INSERT INTO alert_witnesses SELECT id, 'device' FROM alerts;
  INSERT INTO deliveries (id, purpose, alert_id, channel_id, recipient, state, created_at)
  SELECT id, 'alert', id, 'siren', subject, CASE subject WHEN 'unsent' THEN 'waiting' ELSE 'delivered' END, updated_at FROM alerts;
  INSERT INTO delivery_attempts (delivery_id, attempt, channel_id, took_ms) SELECT id, 1, 'siren', 1 FROM deliveries;
  INSERT INTO drills SELECT id, subject, 'ana', 'UTC', updated_at, updated_at FROM alerts;
  INSERT INTO fleet_quarters SELECT updated_at, ARRAY[subject] FROM alerts;
  INSERT INTO api_blocks (id, country, made_by, created_at, expires_at) SELECT id, 'XX', subject, raised_at, ended_at FROM alerts`;

test('history is deleted only by its own setting, and never while it is active or pending', async () => {
  await using stores = await openWorkerStores();
  await stores.database.query(HISTORY);
  const survivors = async (days: Record<string, number>) => {
    const env = Object.fromEntries(
      Object.entries(days).map(([name, value]) => [`TELLTALE_WORKER_KEEP_${name}_DAYS`, String(value)]),
    );
    const retention = new RowRetention(
      stores.database,
      retentionDaysOf(z.object(retentionSettings).parse(env)),
      unheardObservers(),
    );
    await retention.check(Date.now(), new AbortController().signal);
    const lists = [
      'subject FROM alerts',
      'recipient FROM deliveries',
      'name FROM drills',
      'zones[1] FROM fleet_quarters',
      'made_by FROM api_blocks',
    ];
    const text = `SELECT ${lists.map((list) => `array_to_string(ARRAY(SELECT ${list} ORDER BY 1), ' ')`).join(', ')}`;
    return (await stores.database.query<string[]>({ text, rowMode: 'array' })).rows[0];
  };
  const all = 'active old recent unsent';
  const released = { READINGS: 1, POSITIONS: 1, MINUTES: 1, HOURS: 1, API_REQUESTS: 1, AUDIT: 1, SECURITY_EVENTS: 1 };
  assert.deepEqual(await survivors(released), [all, all, all, all, all]);
  const kept = 'active recent unsent';
  assert.deepEqual(await survivors({ ALERTS: 30, STATISTICS: 30, API_BLOCKS: 30 }), [
    kept,
    kept,
    all,
    'recent',
    'active recent',
  ]);
  assert.deepEqual(await survivors({ DELIVERIES: 10 }), [kept, 'active unsent', '', 'recent', 'active recent']);
});

test('the track record keeps its last month and the alerts in it, however short the retention', async () => {
  await using stores = await openWorkerStores();
  await stores.database.query(`${HISTORY};
    INSERT INTO track_record_settings (catalogue) VALUES ('{"url": "https://catalogue.example"}');
    INSERT INTO track_record SELECT ended_at, id, '{}', true, true FROM alerts WHERE subject IN ('old', 'recent');
    INSERT INTO detection_periods SELECT at, at FROM track_record;
    INSERT INTO alert_tallies SELECT alert_id, 'pages', 1 FROM track_record`);
  const days = { alerts: 1, track_record: 1, detection_periods: 1 };
  await new RowRetention(stores.database, days, unheardObservers()).check(Date.now(), new AbortController().signal);
  const { rows } = await stores.database.query(
    `SELECT subject FROM track_record FULL JOIN alert_tallies USING (alert_id) FULL JOIN detection_periods ON ends_at = at
     LEFT JOIN alerts ON id = alert_id`,
  );
  assert.deepEqual(rows, [{ subject: 'recent' }]);
});

test('doctor reports growth per day of uptime, and the days left on a disk that it can see', async () => {
  await using stores = await openWorkerStores();
  await recordDatabaseSize(stores, 30);
  assert.match((await checkStorage(stores.database, stores.databaseUrl)).found, /will be known in a few minutes/);
  // One hour at 1 MB a minute, then ten hours of downtime.
  await stores.database.query(
    `INSERT INTO storage_samples SELECT now() - interval '11 hours' + n * interval '1 minute', n * 1e6, false FROM generate_series(0, 60) n`,
  );
  const { found } = await checkStorage(stores.database, stores.databaseUrl);
  assert.match(found, /grows by 1\.4 GB a day \(measured over 60 min\); .* free, .*days? left/);
  assert.match((await checkStorage(stores.database, 'postgres://db.example/telltale')).found, /not visible from here/);
});

test('a filling disk is a warning and then a problem, but a demo below its cap is neither', () => {
  const level = (freeGb: number, rate = {}) =>
    checkDiskFullForecast(
      { bytes: 1, rate: { bytesPerDay: 1e9, measuredS: 86_400, isTemporary: false, ...rate } },
      freeGb * 1e9,
    ).level;
  assert.deepEqual([level(31), level(29), level(2)], ['ok', 'warning', 'problem']);
  assert.deepEqual(
    [level(2, { measuredS: 120 }), level(2, { isTemporary: true }), level(0.1, { bytesPerDay: 0 })],
    ['warning', 'ok', 'problem'],
  );
});

test('doctor advises a retention period only if readings have none', () => {
  const advise = (days?: number) => JSON.stringify(checkDiskFullForecast({ bytes: 1, rate: undefined }, 0, days));
  assert.match(advise(), /set a retention period/);
  assert.match(advise(2), /shorten the retention periods: readings are kept for 2 days/);
});
