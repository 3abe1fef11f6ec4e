import {
  adoptSensorSchema,
  GATEWAY_TRUST_WARNING,
  ignoreSensorsSchema,
  newGatewaySchema,
} from '../../../contracts/operations/gateways.ts';
import type { FieldMapping, HeardSensor } from '../../../contracts/protocol/gateway.ts';
import { adoptSensor } from '../../../control/fleet/gateways/adopt-sensor.ts';
import { addGateway, revokeGateway, setGatewayTrust } from '../../../control/fleet/gateways/change-gateways.ts';
import { ignoreSensors } from '../../../control/fleet/gateways/ignore-sensors.ts';
import { loadGatewayDetails } from '../../../control/fleet/gateways/list-gateways.ts';
import { parseInput } from '../../../control/outcome.ts';
import { CommandFailure, UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { confirmOrThrow } from '../../options/confirm.ts';
import { printConfirmation, printNotice, printResult, printWarnings, type OutputOptions } from '../../output/print.ts';
import { applyRegistryChange, withCommandStores } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';
import { warnOfEndedCalibrations } from '../devices/calibrate-device.ts';
import { parsePosition, type PositionOptions } from '../devices/position-option.ts';
import { withGatewayStores } from './with-gateway-stores.ts';

export interface ConfirmedOptions extends OutputOptions {
  readonly yes?: boolean;
}

export interface AdoptOptions extends PositionOptions, OutputOptions {
  readonly device?: string;
  readonly name?: string;
  readonly site?: string;
  readonly model?: string;
  readonly field?: readonly string[];
  readonly resume?: boolean;
}

export interface IgnoreOptions extends OutputOptions {
  readonly undo?: boolean;
}

export async function runAddGateway(id: string, options: OutputOptions): Promise<void> {
  const input = unwrapOutcome(parseInput(newGatewaySchema, { id }), { id: 'the name' });
  const added = unwrapOutcome(await withCommandStores((stores) => addGateway(stores, localOperator(), input)));
  printResult(options, added, [added.token]);
  if (options.json === true) return;
  printNotice(
    `added the gateway ${id}; the token works once, until ${added.token_expires_at}. On the sensors' network, run:`,
  );
  printNotice('  telltale gateway --url <console URL> --token <token> --mqtt mqtt://<broker>');
}

export async function runAdoptSensor(gateway: string, sensor: string, options: AdoptOptions): Promise<void> {
  const { device, name, site, model, resume, field } = options;
  const { lat, lon } = parsePosition(options);
  const fields = field && Object.fromEntries(field.map(parseFieldOption));
  const names = { sensor: 'the sensor', fields: '--field' };
  const input = unwrapOutcome(
    parseInput(adoptSensorSchema, { sensor, device, name, site, lat, lon, model, fields, resume }),
    names,
  );
  const [before, written] = await withGatewayStores(
    async (stores) =>
      [
        unwrapOutcome(await loadGatewayDetails(stores, localOperator(), gateway)),
        await adoptSensor(stores, localOperator(), gateway, input),
      ] as const,
  );
  const { result } = unwrapOutcome(written, names);
  const previous = before.adopted.find((each) => each.sensor === sensor);
  const heard = before.sensors.find((each) => each.sensor === sensor);
  const text =
    previous === undefined ? `adopted ${sensor} as the device ${result.device}` : `updated the device ${result.device}`;
  printConfirmation(options, { gateway, sensor, ...result }, text);
  printWarnings(result.warnings);
  if (resume) await warnOfEndedCalibrations(result.device);
  if (heard !== undefined) printWarnings(mappingWarnings(heard, previous?.fields ?? {}, input.fields));
}

export async function runAdoptStations(gateway: string, options: OutputOptions): Promise<void> {
  const devices: string[] = [];
  const { trusted } = await withGatewayStores(async (stores) => {
    const details = unwrapOutcome(await loadGatewayDetails(stores, localOperator(), gateway));
    if (!details.sensors.some(({ station }) => station))
      throw new CommandFailure(`${gateway} offers no stations: "telltale gateways show ${gateway}" says why`);
    for (const { sensor, station } of details.sensors) {
      if (station === undefined || details.adopted.some((each) => each.sensor === sensor)) continue;
      const written = await adoptSensor(stores, localOperator(), gateway, { sensor, resume: true });
      devices.push(unwrapOutcome(written).result.device);
    }
    return details;
  });
  printConfirmation(options, { gateway, devices }, `stations adopted: ${devices.length}`);
  if (!trusted) printWarnings([`they are one vote until an admin runs "telltale gateways trust ${gateway}"`]);
}

export async function runIgnoreSensors(gateway: string, sensors: string[], options: IgnoreOptions): Promise<void> {
  const names = { sensors: 'the list of sensors' };
  const input = unwrapOutcome(parseInput(ignoreSensorsSchema, { sensors, ignored: options.undo !== true }), names);
  const written = await withGatewayStores((stores) => ignoreSensors(stores, localOperator(), gateway, input));
  const { changed } = unwrapOutcome(written, names);
  const text = `sensors ${input.ignored ? 'ignored' : 'no longer ignored'}: ${changed}`;
  printConfirmation(options, { gateway, ignored: input.ignored, changed }, text);
}

function mappingWarnings(heard: HeardSensor, previous: FieldMapping, fields = previous): string[] {
  const suggested = Object.entries(heard.suggested_names ?? {});
  const known = new Set([
    ...[...Object.keys(previous), ...suggested.map(([metric]) => metric)],
    ...[
      ...heard.values.flatMap(({ metric, field }) => [metric, field ?? metric]),
      ...[...(heard.fields ?? []), ...(heard.not_understood ?? [])].map(({ field }) => field),
    ],
  ]);
  // The gateway lists the entries of a list either by position, or by id or time.
  const withoutEntry = (field: string): string => field.replace(/\[[^\]]*\]/, '[]');
  const listed = new Set([...known].map(withoutEntry));
  return [
    ...Object.keys(fields)
      .filter((field) => !listed.has(withoutEntry(field)))
      .map((field) => `the gateway does not list a field ${field} for this sensor: check its spelling`),
    ...suggested
      .filter(([metric]) => !Object.hasOwn(fields, metric))
      .map(
        ([metric, usual]) =>
          `rules on ${usual} do not watch ${metric}: to rename it, adopt again with --field ${metric}=${usual}`,
      ),
  ];
}

export function parseFieldOption(text: string): readonly [string, readonly [string, string | null]] {
  const [, field, metric, unit = null] = /^([^=]+)=([^:]+)(?::(.+))?$/.exec(text) ?? [];
  if (field === undefined || metric === undefined)
    throw new UsageFailure(`--field ${text} must be field=metric or field=metric:unit, such as TempC=temperature:Cel`);
  return [field, [metric, unit]];
}

export async function runTrustGateway(id: string, options: ConfirmedOptions): Promise<void> {
  printWarnings([GATEWAY_TRUST_WARNING]);
  if (options.yes !== true) await confirmOrThrow(`Trust the gateway ${id}?`, 'nothing was changed');
  await applyRegistryChange((stores) => setGatewayTrust(stores, localOperator(), id, true));
  printConfirmation(options, { gateway: id, trusted: true }, `the devices of ${id} vote separately`);
}

export async function runUntrustGateway(id: string, options: OutputOptions): Promise<void> {
  await applyRegistryChange((stores) => setGatewayTrust(stores, localOperator(), id, false));
  printConfirmation(options, { gateway: id, trusted: false }, `the devices of ${id} count as one vote`);
}

export async function runRevokeGateway(id: string, options: ConfirmedOptions): Promise<void> {
  if (options.yes !== true)
    await confirmOrThrow(`Permanently revoke the gateway ${id} and stop all its devices?`, 'nothing was revoked');
  const { devices } = await applyRegistryChange((stores) => revokeGateway(stores, localOperator(), id));
  printConfirmation(options, { gateway: id, revoked: true, devices }, `revoked ${id}; devices disabled: ${devices}`);
}
