import { z } from 'zod';
import { shapeOf, type ChannelFields, type ShapeOf } from '../../../contracts/operations/channel-types/declaration.ts';
import { withoutChecks } from '../../../contracts/operations/channel-types/derive-fields.ts';
import { formatMailbox, parseMailbox } from '../../../contracts/operations/channel-types/email.ts';
import { commonSettingFields } from '../../../contracts/operations/channel-types/fields.ts';
import {
  CHANNEL_TYPES,
  channelDeclarationOf,
  storedFieldsOf,
  type ChannelType,
  type DeclaredChannel,
} from '../../../contracts/operations/channels.ts';

type GeneratedBy<Declared> = Declared extends { generated: infer Fields extends ChannelFields }
  ? z.output<z.ZodObject<ShapeOf<Fields>>>
  : unknown;
type ConfigurationBy<Declared> = Declared extends DeclaredChannel
  ? Omit<z.output<Declared['schema']>, 'id' | 'name'> & GeneratedBy<Declared>
  : never;

/** All settings of a channel, including its secrets. */
export type ChannelConfiguration = ConfigurationBy<DeclaredChannel>;
export type ChannelConfigurationOf<Kind extends ChannelType> = Extract<ChannelConfiguration, { kind: Kind }>;

const kindSchema = z.enum(CHANNEL_TYPES);
const storedSchemaOf = (kind: ChannelType) =>
  withoutChecks(z.object({ kind: kindSchema, ...commonSettingFields, ...shapeOf(storedFieldsOf(kind)) }));
const storedSchemas = new Map(CHANNEL_TYPES.map((kind) => [kind, storedSchemaOf(kind)]));

/** The columns of `channels`, with `sealed` decrypted. */
interface Columns {
  readonly kind: string;
  readonly settings: object;
  readonly secrets: object;
}

export const isSealedField = (kind: ChannelType, field: string): boolean =>
  !(field in commonSettingFields) && storedFieldsOf(kind)[field]?.access !== 'readable';

/**
 * Provider channels and other presets are stored as a `webhook` row, under the key `extended` or `added` of both columns.
 *
 * Remove in 0.9.0 from the writer, which can store every type under its own kind, without a key: the SQL of 0.7.0 and
 * 0.6.0 takes only `webhook` to mean a fixed destination, and looks for sirens under `added`.
 */
const PLAIN_PRESETS: readonly string[] = ['standard', 'home-assistant', 'ntfy'];

/** The kinds and presets under `extended`. */
const EXTENDED_NAMES = new Set(['telegram', 'pushover', 'pagerduty', 'twilio', 'slack', 'discord', 'teams', 'apprise']);

const SETTINGS_SQL = `coalesce(c.settings->'extended', c.settings->'added', c.settings)`;

/** SQL: the preset of the channel `c` if it is a webhook, and otherwise its type. */
export const CHANNEL_VIA_SQL = `coalesce(${SETTINGS_SQL}->>'preset', ${SETTINGS_SQL}->>'kind', c.kind)`;

/** SQL: whether the channel `c` makes phone calls. */
export const IS_CALL_SQL = `${SETTINGS_SQL} @> '{"call": true}'`;

/** SQL: the kind of the channel `c`, where every type but email and push counts as `webhook`. */
export const CHANNEL_KIND_SQL = `CASE WHEN c.kind IN ('email', 'push') THEN c.kind ELSE 'webhook' END`;

export function toChannelColumns(configuration: ChannelConfiguration): Columns {
  const { kind, ...fields } = configuration;
  const pick = (sealed: boolean): object =>
    Object.fromEntries(Object.entries(fields).filter(([field]) => isSealedField(kind, field) === sealed));
  const [settings, secrets] = [pick(false), pick(true)];
  if (configuration.kind === 'email') {
    const { name, address } = parseMailbox(configuration.from);
    // SQL queries read `recipients`, as they cannot decrypt `to`.
    const recipients = configuration.to.length;
    return { kind, settings: { ...settings, from: address, from_name: name, recipients }, secrets };
  }
  if (kind === 'push' || (configuration.kind === 'webhook' && PLAIN_PRESETS.includes(configuration.preset))) {
    return { kind, settings, secrets };
  }
  const name = configuration.kind === 'webhook' ? configuration.preset : kind;
  const key = EXTENDED_NAMES.has(name) ? 'extended' : 'added';
  return { kind: 'webhook', settings: { [key]: { kind, ...settings } }, secrets: { [key]: secrets } };
}

function joinColumns({ kind, settings, secrets }: Columns): Readonly<Record<string, unknown>> {
  if ('extended' in settings && 'extended' in secrets)
    return { ...(settings.extended as object), ...(secrets.extended as object) };
  if ('added' in settings && 'added' in secrets) return { ...(settings.added as object), ...(secrets.added as object) };
  return { kind, ...settings, ...secrets };
}

export function fromChannelColumns(columns: Columns): ChannelConfiguration {
  const fields = joinColumns(columns);
  const configuration = storedSchemas.get(kindSchema.parse(fields['kind']))?.parse(fields) as ChannelConfiguration;
  const name = fields['from_name'];
  return configuration.kind === 'email' && typeof name === 'string'
    ? { ...configuration, from: formatMailbox(name, configuration.from) }
    : configuration;
}

/** Undefined for email and push, whose destinations are not one URL. */
export function channelUrlOf(configuration: ChannelConfiguration): string | undefined {
  if ('url' in configuration) return configuration.url;
  if (configuration.kind === 'email' || configuration.kind === 'push') return undefined;
  return configuration.api_url ?? channelDeclarationOf(configuration.kind).apiUrl;
}
