import { z } from 'zod';
import { UsageError } from '../usage-error.ts';
import { ATTACK_CHOICES } from '../attack/attack-kind.ts';
import { ENVELOPE_ENCODINGS } from '../envelope/encoding.ts';
import { SCENARIO_NAMES } from '../scenarios/scenario-names.ts';
import { TRANSPORTS } from '../transport/open-transports.ts';
import { REPLY_TIMEOUT_MS } from '../transport/transport.ts';
import { canBindLocalAddress, MAX_LOCAL_ADDRESSES } from '../transport/local-address.ts';

/** Schema for a numeric command-line argument within a range. */
function number(low: number, high: number, unit: string) {
  const rule = `must be a number from ${low} to ${high}${unit}`;
  return z
    .string()
    .regex(/^[0-9]+(\.[0-9]+)?$/, rule)
    .transform(Number)
    .refine((value) => value >= low && value <= high, rule);
}

function integer(low: number, high: number) {
  return number(low, high, ', without decimals').refine(
    Number.isInteger,
    `must be a number from ${low} to ${high}, without decimals`,
  );
}

const MAX_DURATION_S = 31_536_000;

function baseUrlSchema(protocols: readonly string[], example: string) {
  return z.string().transform((text, context): URL => {
    const parsed = URL.parse(text);
    const isBase = parsed !== null && ['', '/'].includes(parsed.pathname) && parsed.search === '' && parsed.hash === '';
    if (isBase && protocols.includes(parsed.protocol.slice(0, -1))) return parsed;
    context.addIssue(`must be an ${protocols.join(' or ')} address without a path, as in ${example}`);
    return z.NEVER;
  });
}

const DEFAULT_URL = 'http://127.0.0.1:8080';
const DEFAULT_MQTT_URL = 'mqtt://127.0.0.1:1883';
export const ingestUrlSchema = baseUrlSchema(['http', 'https'], DEFAULT_URL);
const mqttUrl = baseUrlSchema(['mqtt', 'mqtts'], DEFAULT_MQTT_URL);

/** Enum schema whose error message lists the choices. */
const oneOf = <T extends string>(choices: readonly T[]) => z.enum(choices, `must be one of ${choices.join(', ')}`);

export const fleetOptions = {
  devices: integer(1, MAX_LOCAL_ADDRESSES).default(50),
  replay: z.string().min(1, 'must name a recording').optional(),
  fleet: z.string().min(1, 'must name a folder').default('.telltale/fleets'),
  seed: integer(0, 4_294_967_295).default(1),
  scenario: oneOf(SCENARIO_NAMES).default('calm'),
  appliances: z.boolean().optional(),
  /** Attackers use reserved devices, which must be registered too. */
  attack: oneOf(ATTACK_CHOICES).default('none'),
};

export const manifestOptionsSchema = z.object({ ...fleetOptions, out: z.string().optional() });
export type ManifestOptions = z.infer<typeof manifestOptionsSchema>;

export const runOptionsSchema = z
  .object({
    ...fleetOptions,
    url: ingestUrlSchema.default(new URL(DEFAULT_URL)),
    mqttUrl: mqttUrl.prefault(() => process.env.MQTT_URL || DEFAULT_MQTT_URL),
    transport: oneOf(TRANSPORTS).default('http'),
    encoding: oneOf(ENVELOPE_ENCODINGS).default('http-signature'),
    compact: z.boolean().default(false),
    managed: z.boolean().optional(),
    firmwareKey: z
      .string()
      .regex(/^[\w-]{87}$/, 'must be 87 characters of base64url')
      .optional(),
    trial: number(1, 3600, ' s').optional(),
    rate: number(0.001, 1000, ' messages per second').default(1),
    duration: number(0, MAX_DURATION_S, ' s').optional(),
    /** Three readings per sample must fit within a pack's limit of 1,000 records. */
    samples: integer(1, 333).default(10),
    /** Readings per pack; overrides `samples`. */
    pack: integer(1, 1000).optional(),
    quakeAfter: number(0, MAX_DURATION_S, ' s').default(15),
    historySince: integer(0, Number.MAX_SAFE_INTEGER).optional(),
    quakeEvery: number(0, MAX_DURATION_S, ' s').default(0),
    speed: number(0.01, 1000, '').optional(),
    skip: number(0, MAX_DURATION_S, ' s').optional(),
    pauseFile: z.string().min(1, 'must name a file').optional(),
    ledger: z.string().min(1, 'must name a file').optional(),
    replyTimeout: number(0.1, 3600, ' s').default(REPLY_TIMEOUT_MS / 1000),
    drain: number(0, 3600, ' s').default(30),
    json: z.boolean().default(false),
  })
  .refine((options) => options.speed === undefined || options.replay !== undefined, {
    path: ['speed'],
    error: 'is only for a recording: add --replay <file>, or use --rate',
  })
  .refine((options) => options.skip === undefined || options.replay !== undefined, {
    path: ['skip'],
    error: 'is only for a recording: add --replay <file>',
  })
  .refine(({ transport, encoding }) => transport === 'http' || encoding !== 'http-signature', {
    path: ['encoding'],
    error: 'must be jws or cose with --transport mqtt or both: an MQTT message has no header fields to sign',
  })
  .refine(({ attack, url: target }) => attack === 'none' || canBindLocalAddress(target, process.platform), {
    path: ['attack'],
    error: 'needs an ingest at 127.0.0.1 on Linux, so that each attacker can have its own source address',
  });
export type RunOptions = z.infer<typeof runOptionsSchema>;

/** Throws a UsageError that lists all invalid options on one line. */
export function parseOptions<T>(schema: z.ZodType<T>, input: unknown): T {
  const parsed = schema.safeParse(input);
  if (parsed.success) return parsed.data;
  throw new UsageError(parsed.error.issues.map((issue) => `${optionName(issue.path[0])} ${issue.message}`).join('; '));
}

function optionName(name: PropertyKey | undefined): string {
  return `--${String(name).replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}
