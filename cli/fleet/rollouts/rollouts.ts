import {
  newRolloutSchema,
  type Rollout,
  type RolloutChange,
  type RolloutDetails,
  type RolloutUpdate,
} from '../../../contracts/api/rollouts.ts';
import { startRollout, updateRollout } from '../../../control/fleet/rollouts/change-rollouts.ts';
import { findDeviceSettings, findRollout, listRollouts } from '../../../control/fleet/rollouts/list-rollouts.ts';
import { parseInput } from '../../../control/outcome.ts';
import type { Stores } from '../../../control/stores.ts';
import { CommandFailure, UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { printConfirmation, printResult, type OutputOptions } from '../../output/print.ts';
import { formatTable } from '../../output/table.ts';
import { withCommandStores, withDatabaseAndOptionalRedis } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { explainDevices } from './explain-devices.ts';

export interface UpdateOptions extends OutputOptions {
  readonly allowQuorumGap?: true;
}

type TextOption = 'tag' | 'firmware' | 'sampleRateHz' | 'sendIntervalMs' | 'servers' | 'batchSize';
export interface StartOptions extends UpdateOptions, Readonly<Partial<Record<TextOption, string>>> {
  readonly restart?: true;
}

const WAITING: Readonly<Record<NonNullable<Rollout['waiting_for']>, string>> = {
  earthquake: 'an earthquake alert is active. The rollout continues when it has ended.',
  'spare-station':
    'a quorum has no station to spare. If other rollouts are changing stations, or one has just restarted, waiting may be enough. Otherwise bring more stations online, or accept a gap in the warning with "telltale rollouts resume <rollout> --allow-quorum-gap".',
  'offline-devices': 'the remaining devices are offline. They are changed when they return, unless you cancel.',
  'other-rollout':
    'another rollout changes the remaining devices first. Even a cancelled one holds a device that has taken its change until the device is done or fails, which can take several minutes.',
};
const SERVERS_NOTE =
  '"done" means that one of the addresses works, not that all do. To prove a new address, first roll it out alone to one device.';

export async function withRolloutStores<T>(use: (stores: Stores) => Promise<T>): Promise<T> {
  return await withDatabaseAndOptionalRedis(({ database, redis }) => {
    if (redis === undefined) throw new CommandFailure("this command also needs the platform's Redis: set REDIS_URL");
    return use({ database, redis });
  });
}

export async function runStart(devices: readonly string[], options: StartOptions): Promise<void> {
  if (devices.length > 0 === (options.tag !== undefined)) throw new UsageFailure('specify either devices or --tag');
  const setting = <T>(text: string | undefined, parse: (text: string) => T) =>
    text === undefined ? undefined : text === 'default' ? null : parse(text);
  const [, board, version] = /^([^/]*)\/?(.*)$/s.exec(options.firmware ?? '') ?? [];
  const given = Object.entries({
    sample_rate_hz: setting(options.sampleRateHz, Number),
    send_interval_ms: setting(options.sendIntervalMs, Number),
    servers: setting(options.servers, (text) => text.split(',')),
    restart: options.restart,
    firmware: options.firmware && { board, version },
  }).filter(([, value]) => value !== undefined);
  if (version === '' && options.firmware !== undefined)
    throw new UsageFailure('--firmware must be board/version, as in "telltale firmware list"');
  const change = unwrapOutcome(parseInput(newRolloutSchema.shape.change, Object.fromEntries(given)), {
    '': 'a rollout',
  });
  const input = unwrapOutcome(
    parseInput(newRolloutSchema, {
      ...(options.tag === undefined ? { devices } : { tag: options.tag }),
      change,
      batch_size: setting(options.batchSize, Number),
      allow_quorum_gap: options.allowQuorumGap,
    }),
    { devices: 'the list of devices' },
  );
  const rollout = unwrapOutcome(await withRolloutStores((stores) => startRollout(stores, localOperator(), input)));
  printResult(options, rollout, [
    ...describeRollout(rollout),
    '',
    `follow it with "telltale rollouts show ${rollout.id}"`,
  ]);
}

async function loadLatest(): Promise<readonly Rollout[]> {
  const page = await withCommandStores(({ database }) => listRollouts(database, localOperator(), { limit: 100 }));
  return unwrapOutcome(page).items;
}

export async function runList(options: OutputOptions): Promise<void> {
  const rollouts = await loadLatest();
  const rows = rollouts.map(({ id, created_at: at, state, waiting_for: waitingFor, counts, change }) => {
    return [
      id,
      at,
      waitingFor === null ? state : `waiting: ${waitingFor}`,
      describeCounts(counts),
      describeChange(change),
    ];
  });
  const headers = ['rollout', 'started', 'state', 'devices', 'change'];
  printResult(options, { rollouts }, rows.length === 0 ? ['no rollouts'] : formatTable(headers, rows));
}

export async function runShow(id: string, options: OutputOptions): Promise<void> {
  const rollout = unwrapOutcome(await withCommandStores(({ database }) => findRollout(database, localOperator(), id)));
  const isBlocked = rollout.waiting_for === 'other-rollout' || rollout.waiting_for === 'spare-station';
  const others = (isBlocked ? await loadLatest() : []).filter(
    (other) => other.id !== id && (other.state === 'running' || other.counts.updating > 0),
  );
  printResult(options, rollout, describeRollout(rollout, others));
}

export async function runUpdate(id: string, state: RolloutUpdate['state'], options: UpdateOptions): Promise<void> {
  const update = { state, allow_quorum_gap: options.allowQuorumGap };
  const rollout = unwrapOutcome(
    await withRolloutStores((stores) => updateRollout(stores, localOperator(), id, update)),
  );
  printConfirmation(options, rollout, `the rollout ${id} is ${rollout.state}`);
}

export async function runSettings(device: string, options: OutputOptions): Promise<void> {
  const found = await withCommandStores(({ database }) => findDeviceSettings(database, localOperator(), device));
  const settings = unwrapOutcome(found);
  printResult(options, { device, settings }, [describeChange(settings) || 'all settings are as provisioned']);
}

function describeRollout(rollout: RolloutDetails, others: readonly Rollout[] = []): string[] {
  const { id, state, waiting_for: waitingFor, change, counts, devices } = rollout;
  const notes = [...explainDevices(rollout), ...((change.servers?.length ?? 0) > 1 ? [SERVERS_NOTE] : [])];
  const rows = devices.map((device) => [device.id, device.state, device.reason ?? '', device.since]);
  return [
    `rollout ${id}: ${describeChange(change)}`,
    `${state}: ${describeCounts(counts)}`,
    ...(waitingFor === null ? [] : [`waiting, because ${WAITING[waitingFor].replace('<rollout>', id)}`]),
    ...others.map((other) => `also in progress: rollout ${other.id} (${other.state}: ${describeCounts(other.counts)})`),
    ...(state === 'stopped' ? ['a device has failed: resume to continue without it, or cancel'] : []),
    '',
    ...formatTable(['device', 'state', 'reason', 'since'], rows),
    ...(notes.length > 0 ? ['', ...notes] : []),
  ];
}

const describeCounts = (counts: Rollout['counts']): string =>
  (['done', 'updating', 'pending', 'failed', 'skipped'] as const)
    .flatMap((state) => (counts[state] === 0 ? [] : [`${counts[state]} ${state}`]))
    .join(', ');

function describeChange({ firmware, restart, ...settings }: RolloutChange): string {
  if (firmware !== undefined) return `firmware ${firmware.board}/${firmware.version}`;
  const values = Object.entries(settings).map(([name, value]) => `${name} ${String(value ?? 'default')}`);
  return [...values, ...(restart ? ['restart'] : [])].join(', ');
}
