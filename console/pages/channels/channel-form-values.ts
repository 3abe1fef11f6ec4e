import { z } from 'zod';
import type { Channel } from '../../../contracts/api/notifications.ts';
import { readable, type ChannelField } from '../../../contracts/operations/channel-types/declaration.ts';
import { valueSchemaOf, withoutDefault } from '../../../contracts/operations/channel-types/derive-fields.ts';
import { deliveryLimitFields } from '../../../contracts/operations/channel-types/fields.ts';
import { channelDeclarationOf, type ChannelType } from '../../../contracts/operations/channels.ts';

/** The stored settings; undefined for a new channel. */
export type StoredSettings = Channel['settings'] | undefined;
type Value = string | number | boolean | readonly string[] | null | undefined;

export interface FormField {
  readonly name: string;
  readonly access: ChannelField['access'];
  /** Zod's name for the type of the value, such as `number`. */
  readonly type: string;
  /** The stored value, or the default for a new channel. Undefined for a secret. */
  readonly initial: Value;
  readonly isNullable: boolean;
  readonly isRequired: boolean;
}

export function formFieldsOf(kind: ChannelType, stored: StoredSettings): readonly FormField[] {
  const limits = Object.entries(deliveryLimitFields).map(([name, schema]) => [name, readable(schema)] as const);
  const values: Readonly<Record<string, unknown>> | undefined = stored;
  return [...limits, ...Object.entries(channelDeclarationOf(kind).fields)].map(([name, { schema, access }]) => {
    const accepts = (value: unknown): boolean => withoutDefault(schema).safeParse(value).success;
    const valueSchema = valueSchemaOf(schema);
    return {
      name,
      access,
      type: valueSchema instanceof z.ZodURL ? 'url' : valueSchema.type,
      initial: (values === undefined ? schema.safeParse(undefined).data : values[name]) as Value,
      isNullable: accepts(null),
      isRequired: ![null, undefined, []].some(accepts),
    };
  });
}

interface ChannelBody {
  readonly name: string;
  readonly [field: string]: unknown;
}

/** The name of the checkbox that removes a stored secret. */
export const removalNameOf = (field: string): string => `remove.${field}`;

/** Builds the API request body from the channel form. */
export function parseChannelForm(form: FormData, kind: ChannelType, stored: StoredSettings): ChannelBody {
  const values = formFieldsOf(kind, stored).map(
    (field) => [field.name, field.name === 'oauth' ? readOAuth(form, stored?.oauth) : readField(form, field)] as const,
  );
  return {
    ...(stored === undefined && { kind }),
    name: readText(form, 'name'),
    ...(form.has('reviewed') && { zones: null }),
    ...Object.fromEntries(values.filter(([, value]) => value !== undefined)),
  };
}

function readText(form: FormData, name: string): string {
  const value = form.get(name);
  return typeof value === 'string' ? value.trim() : '';
}

/** Returns undefined to leave the field as it is. Emptying a shown value clears it, but an empty secret is kept unless its removal is asked for. */
function readField(form: FormData, { name, type, initial, isNullable }: FormField): Value {
  if (type === 'boolean') return form.has(name) === (initial === true) ? undefined : form.has(name);
  const text = readText(form, name);
  if (text === '' && form.has(removalNameOf(name))) return null;
  if (type === 'array') return text.split(/[\s,]+/).filter(Boolean);
  if (text === '') return isNullable && (initial ?? null) !== null ? null : undefined;
  if (type === 'number') return Number(text);
  // Browsers differ in the line breaks that they submit, and a changed certificate would ask for the secrets again.
  return typeof initial === 'string' && text.replaceAll('\r', '') === initial.replaceAll('\r', '') ? undefined : text;
}

const OAUTH = 'oauth.';

/** The API replaces `oauth` as a whole, so it is sent only if it was edited. */
function readOAuth(form: FormData, stored: Readonly<Record<string, string | undefined>> | undefined): unknown {
  const names = [...form.keys()].filter((name) => name.startsWith(OAUTH) && readText(form, name) !== '');
  const given = Object.fromEntries(names.map((name) => [name.slice(OAUTH.length), readText(form, name)]));
  if (stored !== undefined && given['token_url'] === undefined) return null;
  const isEdited = Object.keys({ ...given, ...stored }).some((name) => given[name] !== stored?.[name]);
  return isEdited ? given : undefined;
}
