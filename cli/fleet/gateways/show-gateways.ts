import { isPlainSender, type DiscoveredSensor, type Gateway } from '../../../contracts/api/gateways.ts';
import type { HeardSensor } from '../../../contracts/protocol/gateway.ts';
import { listGateways, loadGatewayDetails } from '../../../control/fleet/gateways/list-gateways.ts';
import { proposeFields } from '../../../contracts/api/proposed-fields.ts';
import { familiarUnitOf } from '../../../core/telemetry/value-unit.ts';
import { escapeControlChars } from '../../../core/text/printable.ts';
import { quoteForShell } from '../../../core/text/quote-for-shell.ts';
import { localOperator } from '../../operator.ts';
import { printResult, type OutputOptions } from '../../output/print.ts';
import { formatTable } from '../../output/table.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { withGatewayStores } from './with-gateway-stores.ts';
import { readingCells } from '../../output/show-reading.ts';

export async function runListGateways(options: OutputOptions): Promise<void> {
  const gateways = unwrapOutcome(await withGatewayStores((stores) => listGateways(stores, localOperator())));
  printResult(options, { gateways }, gateways.length === 0 ? ['no gateways'] : formatGateways(gateways));
}

export async function runShowGateway(id: string, options: OutputOptions): Promise<void> {
  const gateway = unwrapOutcome(await withGatewayStores((stores) => loadGatewayDetails(stores, localOperator(), id)));
  const devices = new Map(gateway.adopted.map(({ sensor, device }) => [sensor, device]));
  const sensors = gateway.sensors.map((heard) => {
    const { sensor, name, source, values, station, last_seen: seenS } = heard;
    const seen = station && seenS !== null ? [`last_seen=${new Date(seenS * 1000).toISOString()}`] : [];
    const details = [...seen, ...formatStation(station), ...formatValues(values), ...formatFields(heard)];
    return [sensor, name ?? '-', source, devices.get(sensor) ?? '-', details.join(', ')];
  });
  const topics = gateway.topics.map(({ topic, readings, dropped }) => [
    topic,
    [...formatValues(readings), ...dropped].join(', '),
  ]);
  const unread = gateway.sensors.flatMap(({ sensor, not_understood: fields = [] }) =>
    fields.map(({ field, reason }) => [sensor, field, reason]),
  );
  const proposals = gateway.sensors.filter(({ sensor }) => !devices.has(sensor)).flatMap(formatProposal);
  printResult(options, gateway, [
    ...formatGateways([gateway]),
    ...formatStatus(gateway).map((line) => escapeControlChars(line)),
    '',
    ...(sensors.length === 0
      ? ['no sensors heard']
      : formatTable(['sensor', 'name', 'source', 'adopted as', 'values'], sensors)),
    ...(unread.length === 0 ? [] : ['', ...formatTable(['sensor', 'not understood', 'reason'], unread)]),
    ...(proposals.length === 0 ? [] : ['', 'units guessed from names; to use them, adopt with:', ...proposals]),
    ...(topics.length === 0 ? [] : ['', ...formatTable(['topic', 'last message became'], topics)]),
  ]);
}

/** Not a table, which would cut off the options at the terminal's edge. */
function formatProposal(heard: DiscoveredSensor): string[] {
  const options = Object.entries(proposeFields(heard)).map(
    ([field, [metric, unit]]) => `--field ${quoteForShell(`${field}=${metric}:${unit}`)}`,
  );
  return options.length === 0 ? [] : [escapeControlChars(`  ${heard.sensor} ${options.join(' ')}`)];
}

/** A plain sender's fields need no mapping. Those whose values show another name are listed for `--field`. */
function formatFields({ source, values, fields = [], not_understood: unread = [] }: DiscoveredSensor): string[] {
  if (!isPlainSender({ source })) return fields.map(({ field, value }) => `${field}=${value} (unmapped)`);
  if (values.length === 0) return fields.map(({ field, value }) => `${field}=${value}`);
  const shown = [...values.map(({ metric, label = metric }) => label), ...unread.map(({ field }) => field)];
  const others = fields.map(({ field }) => field).filter((field) => !shown.includes(field));
  return others.length === 0 ? [] : [`from the fields ${others.join(' ')}`];
}

const formatStation = (station: HeardSensor['station']): string[] =>
  Object.entries(station ?? {}).flatMap(([name, value]) =>
    String(value ?? '') === '' ? [] : `${name}=${String(value)}`,
  );

const formatValues = (values: HeardSensor['values']): string[] =>
  values.map(({ metric, label = metric, value, unit, stated_unit: stated, unit_source: source }) => {
    const name = label === metric ? metric : `${label} (${metric})`;
    if (typeof value !== 'number' || unit === null) return `${name}=${value}`;
    const cells = readingCells(value, unit, stated ?? familiarUnitOf(unit, metric, Math.abs(value)));
    return `${name}=${cells.join(' ')}${source === 'guess' ? ' (unit guessed)' : ''}`;
  });

/** Inputs and problems. An offline gateway's last report says nothing about its inputs now. */
function formatStatus({ state, status }: Gateway): string[] {
  if (status === null) return [];
  if (state !== 'online') return status.notes;
  return [
    ...status.inputs.map(
      ({ kind, address, connected, error }) =>
        `${kind} ${address}: ${error ?? (connected ? 'connected' : 'connecting')}`,
    ),
    ...(status.ingest_error === null ? [] : [status.ingest_error]),
    ...status.notes,
  ];
}

function formatGateways(gateways: readonly Gateway[]): readonly string[] {
  const rows = gateways.map(({ id, state, trusted, devices, status, last_seen_at: lastSeenAt }) => {
    const { backlog_hours: used, capacity_hours: capacity = null } = status?.queue ?? {};
    const queue =
      used === undefined ? '-' : `${used.toFixed(1)}${capacity === null ? '' : ` of ${capacity.toFixed(0)}`} h`;
    const inputsDown = state === 'online' && status?.inputs.some(({ connected }) => !connected) === true;
    return [
      id,
      inputsDown ? 'online, input down' : state,
      trusted ? 'trusted' : 'one vote',
      String(devices),
      queue,
      lastSeenAt ?? '-',
    ];
  });
  return formatTable(['gateway', 'state', 'trust', 'devices', 'queue used', 'last seen'], rows);
}
