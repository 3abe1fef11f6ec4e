import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { z } from 'zod';
import { currentServiceUrl } from '../../core/seismic-formats/moved-services.ts';
import { namesStateTexts, parseStateTexts, STATE_TEXTS_SYNTAX } from '../../core/telemetry/state-texts.ts';
import { readTextFile } from '../../platform/files/read-text-file.ts';
import { readJsonFile } from '../../platform/files/read-json-file.ts';
import { UsageFailure } from '../../platform/lifecycle/command-failure.ts';
import { parseSeedLinkAddress } from '../../platform/seedlink/seedlink-address.ts';
import { flagOf, UNSET, type GatewayOptions } from './config.ts';
import { isValidFilter } from './inputs/topic-filters.ts';

const MIN_SECRET_LENGTH = 16;
/** Leaves room for the other inputs in a status report. */
const MAX_FEEDS = 8;
const MAX_LOGIN_LENGTH = 8192;

const mappingSchema = z.strictObject({
  topic: z.string().refine(isValidFilter, 'not a topic filter or path: + and # must be whole levels, and # the last'),
  device: z.string().optional(),
  deviceField: z.string().optional(),
  timeField: z.string().optional(),
  fields: z.record(z.string(), z.tuple([z.string(), z.string().nullable().optional()])).optional(),
});

export const settingsSchema = z.object({
  url: z.string(),
  ingestUrl: z.string().optional(),
  /** The addresses after the first. */
  otherUrls: z.array(z.string()).optional(),
  otherIngestUrls: z.array(z.string()).optional(),
  /** Without a login. */
  broker: z.string().optional(),
  brokerUser: z.string().optional(),
  brokerPassword: z.string().optional(),
  /** PEM. */
  brokerCa: z.string().optional(),
  topics: z.array(z.string()).default([]),
  discoveryPrefix: z.string().optional(),
  mappings: z.array(mappingSchema).optional(),
  shakePort: z.number().optional(),
  webhookPort: z.number().optional(),
  webhookSecret: z.string().optional(),
  seedlink: z.array(z.string()).optional(),
  fdsn: z.array(z.string()).optional(),
  stations: z.array(z.string()).optional(),
  near: z.object({ lat: z.number(), lon: z.number(), km: z.number() }).optional(),
  listen: z.string().default('0.0.0.0'),
  queueMb: z.number().default(1000),
  metricsPort: z.number().optional(),
  metricsHost: z.string().default('127.0.0.1'),
});
export type GatewaySettings = z.output<typeof settingsSchema>;

function fail(message: string): never {
  throw new UsageFailure(message);
}

/** Errors do not repeat the text, which may contain a password. */
function parseUrl(text: string, flag: string, protocols: readonly string[], example: string): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url !== undefined && protocols.includes(url.protocol) && url.hostname !== '') return url;
  return fail(`${flag} must start with ${protocols.join('// or ')}// and name a host, such as ${example}`);
}

function parseHttpUrl(text: string, flag: string): string {
  const url = parseUrl(text, flag, ['https:', 'http:'], 'https://telltale.example.org');
  if (url.host.includes(',')) fail(`${flag}: each address must start with https:// or http://`);
  return url.origin + url.pathname.replace(/\/+$/, '');
}

/** Splits only at commas before a scheme, because a path may contain commas. */
const parseHttpUrls = (text: string, flag: string): string[] => [
  ...new Set(text.split(/,\s*(?=https?:)/).map((each) => parseHttpUrl(each, flag))),
];

const parseInteger = (max: number) => (text: string, flag: string) =>
  /^\d+$/.test(text) && Number(text) >= 1 && Number(text) <= max
    ? Number(text)
    : fail(`${flag} must be a whole number from 1 to ${max}, not "${text}"`);

const parseAddress = (text: string, flag: string): string =>
  isIP(text) === 0 ? fail(`${flag} must be an IP address of this machine, such as 127.0.0.1, not "${text}"`) : text;

const parseFilters = (text: string, flag: string): string[] =>
  text
    .split(',')
    .map((each) => each.trim())
    .map((filter) =>
      isValidFilter(filter) ? filter : fail(`${flag}: "${filter}" is not an MQTT topic filter, such as sensors/#`),
    );

const splitList = (text: string): string[] => [...new Set(text.split(',').map((each) => each.trim()))];

function parseFeeds(text: string, flag: string): string[] {
  const feeds = splitList(text);
  for (const address of feeds.map(parseSeedLinkAddress)) if (!address.ok) fail(`${flag} ${address.error}`);
  return feeds.length > MAX_FEEDS ? fail(`${flag} takes at most ${MAX_FEEDS} servers`) : feeds;
}

const parseStations = (text: string, flag: string): string[] =>
  splitList(text.toUpperCase()).map((code) =>
    /^[A-Z\d*?]{1,8}\.[A-Z\d*?]{1,8}$/.test(code)
      ? code
      : fail(`${flag}: "${code}" is not NETWORK.STATION, such as CE.58360 or NC.*`),
  );

function parseNear(text: string, flag: string): GatewaySettings['near'] {
  const [lat = NaN, lon = NaN, km = 100, extra] = text.split(',').map((each) => Number(each.trim() || NaN));
  return Math.abs(lat) <= 90 && Math.abs(lon) <= 180 && km > 0 && km <= 2000 && extra === undefined
    ? { lat, lon, km }
    : fail(`${flag} must be latitude,longitude and optionally up to 2000 km, such as 37.87,-122.27,150`);
}

const parsePrefix = (text: string, flag: string): string =>
  isValidFilter(`${text}/x`) && !/\+|\/$/.test(text) ? text : fail(`${flag} must be a topic without +, # or a final /`);

const readSecret = (path: string): string => readTextFile(path).replace(/[\r\n]+$/, '') || fail(`${path} is empty`);

function readCa(path: string, flag: string): string {
  const pem = readTextFile(path);
  try {
    new X509Certificate(pem);
  } catch {
    fail(`${flag}: ${path} is not a PEM certificate, which starts with -----BEGIN CERTIFICATE-----`);
  }
  return pem;
}

function readMappings(path: string): GatewaySettings['mappings'] {
  const parsed = z.array(mappingSchema).safeParse(readJsonFile(path));
  for (const [field, [, unit]] of parsed.data?.flatMap(({ fields = {} }) => Object.entries(fields)) ?? [])
    if (namesStateTexts(unit) && parseStateTexts(unit) === undefined) fail(`${path}: ${field} ${STATE_TEXTS_SYNTAX}`);
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  return fail(`${path} is not a list of mappings: /${issue?.path.join('/')}: ${issue?.message}. See docs/sensors.md`);
}

function parseBroker(text: string, saved: Partial<GatewaySettings>): Record<string, string | undefined> {
  const url = parseUrl(text, '--mqtt', ['mqtt:', 'mqtts:'], 'mqtt://192.168.1.10');
  const broker = `${url.protocol}//${url.host}`;
  const decode = (part: string) => {
    try {
      return decodeURIComponent(part) || undefined;
    } catch {
      return fail('the login in --mqtt has an unescaped %: use --mqtt-user and --mqtt-password-file');
    }
  };
  return {
    broker,
    // A saved password must not be sent to another broker.
    ...(broker !== saved.broker && { brokerUser: undefined, brokerPassword: undefined, brokerCa: undefined }),
    ...(url.username !== '' && { brokerUser: decode(url.username), brokerPassword: decode(url.password) }),
  };
}

/** Applies options and environment variables to the saved settings. Empty values count as not given. */
export function mergeSettings(
  saved: Partial<GatewaySettings>,
  options: GatewayOptions,
  environment: NodeJS.ProcessEnv,
): GatewaySettings {
  const merged: Record<string, unknown> = { ...saved };
  const set = (
    setting: keyof GatewaySettings,
    option: Parameters<typeof flagOf>[0],
    parse: (text: string, flag: string) => unknown = (text) => text,
  ): void => {
    const text = options[option] ?? '';
    if (text !== '') merged[setting] = text === UNSET ? undefined : parse(text, flagOf(option));
  };
  const port = parseInteger(65_535);
  if (options.mqttPassword !== undefined && options.mqttPasswordFile !== undefined) {
    fail('--mqtt-password and --mqtt-password-file cannot be used together');
  }
  if (options.mqtt === UNSET) merged['broker'] = undefined;
  else if (options.mqtt) Object.assign(merged, parseBroker(options.mqtt, saved));
  merged['brokerPassword'] = environment['TELLTALE_GATEWAY_MQTT_PASSWORD'] || merged['brokerPassword'];
  merged['webhookSecret'] = environment['TELLTALE_GATEWAY_WEBHOOK_SECRET'] || merged['webhookSecret'];
  for (const [name, othersName] of [
    ['url', 'otherUrls'],
    ['ingestUrl', 'otherIngestUrls'],
  ] as const) {
    set(name, name, (text, flag) => parseHttpUrls(text, flag)[0]);
    set(othersName, name, (text, flag) => parseHttpUrls(text, flag).slice(1));
  }
  set('brokerUser', 'mqttUser');
  if (options.mqttUser === UNSET) merged['brokerPassword'] = undefined;
  set('brokerPassword', 'mqttPassword');
  set('brokerPassword', 'mqttPasswordFile', readSecret);
  set('brokerCa', 'mqttCa', readCa);
  set('topics', 'topics', parseFilters);
  set('discoveryPrefix', 'discoveryPrefix', parsePrefix);
  set('mappings', 'mappings', readMappings);
  set('shakePort', 'shakePort', port);
  set('webhookPort', 'webhookPort', port);
  set('webhookSecret', 'webhookSecretFile', readSecret);
  set('seedlink', 'seedlink', parseFeeds);
  set('fdsn', 'fdsn', parseHttpUrls);
  set('stations', 'stations', parseStations);
  set('near', 'near', parseNear);
  set('listen', 'listen', parseAddress);
  set('queueMb', 'queueMb', parseInteger(1_000_000));
  set('metricsPort', 'metricsPort', port);
  set('metricsHost', 'metricsHost', parseAddress);
  if (merged['url'] === undefined) fail("--url is missing: give the console's address");
  const settings = settingsSchema.parse(merged);
  if (settings.fdsn !== undefined) settings.fdsn = [...new Set(settings.fdsn.map(currentServiceUrl))];
  return validate(settings);
}

/** Says what a change of broker has removed and the options have not given again. */
export function explainRemovedLogin(saved: Partial<GatewaySettings>, settings: GatewaySettings): string | undefined {
  if (settings.broker === undefined || settings.broker === saved.broker) return undefined;
  const removed = (
    [
      ['brokerUser', '--mqtt-user'],
      ['brokerPassword', '--mqtt-password-file'],
      ['brokerCa', '--mqtt-ca'],
    ] as const
  ).flatMap(([setting, flag]) => (saved[setting] !== undefined && settings[setting] === undefined ? [flag] : []));
  if (removed.length === 0) return undefined;
  return `the broker's address has changed, so these saved settings were removed: ${removed.join(', ')}. Give them again if ${settings.broker} needs them`;
}

function validate(settings: GatewaySettings): GatewaySettings {
  const { broker, brokerUser, brokerPassword, brokerCa, webhookPort, webhookSecret = '' } = settings;
  if ((settings.otherUrls?.length ?? 0) > 0 && settings.ingestUrl === undefined) {
    fail('several addresses in --url need --ingest-url, with the address of each ingest');
  }
  if (settings.seedlink !== undefined && settings.fdsn === undefined) {
    fail("--seedlink needs --fdsn, the address of the data centre's station service");
  }
  if (brokerPassword !== undefined && brokerUser === undefined) fail("the broker's password needs --mqtt-user");
  if (`${brokerUser}${brokerPassword}`.length > MAX_LOGIN_LENGTH) {
    fail(`the broker's login is longer than ${MAX_LOGIN_LENGTH} characters: check --mqtt-password-file`);
  }
  if (brokerCa !== undefined && broker?.startsWith('mqtt:') === true) {
    fail('--mqtt-ca has no effect without TLS: start --mqtt with mqtts://');
  }
  if (webhookPort !== undefined && (webhookSecret.length < MIN_SECRET_LENGTH || /[^!-~]/.test(webhookSecret))) {
    fail(
      `--webhook-port needs a secret of at least ${MIN_SECRET_LENGTH} ASCII characters without spaces, such as the output ` +
        'of "openssl rand -hex 16": give --webhook-secret-file or set TELLTALE_GATEWAY_WEBHOOK_SECRET',
    );
  }
  return settings;
}
