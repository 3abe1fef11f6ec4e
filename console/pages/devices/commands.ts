import type { GeoJsonPoint } from '../../../contracts/api/common.ts';

/**
 * How a device is added: with an enrolment token (`here`), with the CLI, with bash, curl and openssl (`shell`), or with
 * the firmware in clients/c.
 */
export type DeviceSetupMethod = 'here' | 'cli' | 'shell' | 'esp32';

export type ExampleReading = readonly [metric: string, unit: string, value: number];

/** Outside the limits of a fridge and of a freezer, so that a forgotten example does not pass for a healthy one. */
const ROOM_TEMPERATURE_CEL = 21.5;

/** The reading that the suggested commands send, by what the device measures. */
export const EXAMPLE_READINGS = {
  temperature: ['temperature', 'Cel', ROOM_TEMPERATURE_CEL],
  humidity: ['humidity', '%RH', 55],
  level: ['level', 'm', 1.2],
  motion: ['acc_z', 'm/s2', 0.02],
  other: ['value', 'count', 1],
} as const satisfies Record<string, ExampleReading>;
export type Quantity = keyof typeof EXAMPLE_READINGS;

/** An invented value for a known device's first numeric metric. Repeating its last real value would hide a fault. */
export function exampleReadingFor(
  metrics: readonly { readonly name: string; readonly unit: string | null; readonly value: unknown }[],
): ExampleReading {
  for (const { name, unit, value } of metrics) {
    if (unit === null || typeof value !== 'number') continue;
    const [, , invented] = Object.values(EXAMPLE_READINGS).find((each) => each[1] === unit) ?? EXAMPLE_READINGS.other;
    return [name, unit, invented];
  }
  return EXAMPLE_READINGS.temperature;
}

export interface NewDevice {
  readonly id: string;
  readonly name: string | null;
  readonly site: string | null;
  readonly owner: string | null;
  readonly tags: readonly string[];
  readonly position: GeoJsonPoint | null;
}

type WithExample<T> = T & { readonly example: ExampleReading };

/** Quotes a word for a POSIX shell. */
export const quote = (text: string): string =>
  /^[\w%+./:=-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;

export function deviceSetupCommands(kind: Exclude<DeviceSetupMethod, 'here'>, device: WithExample<NewDevice>): string {
  const { id, name, site, owner, tags, position, example } = device;
  const [lon, lat] = position?.coordinates ?? [];
  const options = [...Object.entries({ name, site, owner, lat, lon }), ...tags.map((tag) => ['tag', tag] as const)]
    .flatMap(([option, value]) => (value === null || value === undefined ? [] : ` --${option} ${quote(String(value))}`))
    .join('');
  const [metric, unit, value] = example;
  switch (kind) {
    case 'cli':
      return [
        `export API_KEY=$(npx --no-install telltale devices add ${id} --new-key ${id}.pem${options})`,
        `npx --no-install telltale send ${id} ${metric} ${value} ${unit} --key ${id}.pem`,
      ].join('\n');
    case 'shell':
      return [
        `examples/device.sh key ${id}`,
        `export API_KEY=$(npx --no-install telltale devices add ${id} --public-key ${id}/public.pem${options})`,
        postCommand(device),
      ].join('\n');
    case 'esp32':
      return `npx --no-install telltale devices add ${id} --public-key ${id}.pem${options}`;
  }
}

function postCommand({ id, example }: WithExample<Pick<NewDevice, 'id'>>): string {
  return `examples/device.sh post ${id} ${example.map((word) => quote(String(word))).join(' ')}`;
}

export function enrolmentCommands(
  device: WithExample<Pick<NewDevice, 'id'>>,
  token: string,
  ingestUrl: string,
): string {
  return [
    `export INGEST_URL=${quote(ingestUrl)}`,
    `export API_KEY=$(examples/device.sh enrol ${device.id} ${token})`,
    postCommand(device),
  ].join('\n');
}

/** Commands for the serial console of clients/c, up to the public key that `devices add` registers. */
export function serialCommands({ id }: Pick<NewDevice, 'id'>): string {
  return [
    'wifi-name <name>',
    'wifi-password <password>',
    'server https://<ingest>',
    `device ${id}`,
    'restart',
    'public-key',
  ].join('\n');
}
