import { z } from 'zod';
import { commonChannelFields } from './fields.ts';

/** Stored in plain text, and returned by the API. */
export const readable = <Schema extends z.ZodType>(schema: Schema) => ({ schema, access: 'readable' }) as const;
/** Stored encrypted. The API returns only `to`, and only to the admins who manage the channel. */
export const sealed = <Schema extends z.ZodType>(schema: Schema) => ({ schema, access: 'sealed' }) as const;
/** Stored encrypted, never returned, and required again when a destination field changes. */
export const credential = <Schema extends z.ZodType>(schema: Schema) => ({ schema, access: 'credential' }) as const;

/** There is no default access, so that a new field cannot become readable by omission. */
export type ChannelField = ReturnType<typeof readable | typeof sealed | typeof credential>;
export type ChannelFields = Readonly<Record<string, ChannelField>>;

export interface ChannelDeclaration {
  readonly kind: string;
  /** What an admin enters, besides `commonChannelFields`. */
  readonly fields: ChannelFields;
  /** What Telltale creates with the channel, and stores beside its fields. */
  readonly generated?: ChannelFields;
  /** The fields that determine which server receives the credentials. */
  readonly destination: readonly string[];
  /** The provider's default API URL. */
  readonly apiUrl?: string;
}

export type ShapeOf<Fields extends ChannelFields> = { -readonly [Name in keyof Fields]: Fields[Name]['schema'] };

export const shapeOf = <Fields extends ChannelFields>(fields: Fields) =>
  Object.fromEntries(Object.entries(fields).map(([name, { schema }]) => [name, schema])) as ShapeOf<Fields>;

/** Returns the declaration with a `schema` that validates the request to create such a channel. */
export function declareChannelType<const Declared extends ChannelDeclaration>(
  declared: Declared & { readonly destination: readonly (keyof Declared['fields'])[] },
) {
  const kind = z.literal<Declared['kind']>(declared.kind);
  const schema = z.strictObject({ kind, ...commonChannelFields, ...shapeOf<Declared['fields']>(declared.fields) });
  return { ...declared, schema };
}
