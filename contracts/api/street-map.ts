import { z } from 'zod';
import { singleLineSchema } from './common.ts';

/** Hosts that a Content Security Policy can name. The URL parser also accepts `*`, `;` and `,`, which would alter it. */
const POLICY_HOST = /^[a-z0-9-]+(\.[a-z0-9-]+)*$/;

function explainUrl(text: string): string | undefined {
  if (!/^https?:\/\/\S+$/i.test(text) || !URL.canParse(text))
    return 'must be a URL that starts with https:// or http://';
  const { hostname, username, password } = new URL(text);
  if (username !== '' || password !== '') return 'must not contain a user name or password; put a key into the query';
  if (hostname.includes('{')) return 'must name one host: replace {s} with a subdomain such as a';
  return POLICY_HOST.test(hostname) ? undefined : 'must have a host name or an IPv4 address, without wildcards';
}

function explainTemplate(text: string): string | undefined {
  const placeholders: readonly string[] = text.match(/\{[^}]*\}/g) ?? [];
  const required = ['{z}', '{x}', '{y}'];
  if (!required.every((each) => placeholders.includes(each)))
    return 'must contain {z}, {x} and {y}, as in https://tiles.example.org/{z}/{x}/{y}.png';
  const unknown = placeholders.find((each) => !required.includes(each));
  return unknown && `contains ${unknown}: replace it with its value, or remove it`;
}

const explainStyle = (text: string): string | undefined =>
  text.includes('{') ? 'must be the URL of a style document; for a tile template, choose raster tiles' : undefined;

const explainOrigin = (text: string): string | undefined =>
  new URL(text).href === `${new URL(text).origin}/` ? undefined : `must be an origin, such as ${new URL(text).origin}`;

const urlSchema = (explain?: (text: string) => string | undefined) =>
  z
    .string()
    .trim()
    .max(1000)
    .superRefine((text, context) => {
      const message = explainUrl(text) ?? explain?.(text);
      if (message !== undefined) context.addIssue({ code: 'custom', message });
    });

const attributionFields = {
  /** Plain text, shown on every map. */
  attribution: singleLineSchema(200),
  attribution_url: urlSchema().nullable().default(null),
};

/** Body of `PUT /v1/street-map`. Only browsers request these URLs; the server never does. */
export const streetMapSchema = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('raster'),
    url: urlSchema(explainTemplate),
    /** The highest zoom level that the server has; closer views scale its tiles up. */
    max_zoom: z.int().min(1).max(22).default(19),
    ...attributionFields,
  }),
  z.strictObject({
    kind: z.literal('style'),
    /** A MapLibre style document. */
    url: urlSchema(explainStyle),
    /** Other origins from which the style loads tiles, fonts or sprites. */
    extra_origins: z.array(urlSchema(explainOrigin)).max(8).default([]),
    ...attributionFields,
  }),
]);
export type StreetMap = z.infer<typeof streetMapSchema>;

/** `street_map` is null while the console uses the offline map. */
export const streetMapResponseSchema = z.object({ street_map: streetMapSchema.nullable() });

/** The origins that a browser must reach to draw the map. */
export function streetMapOrigins(map: StreetMap): readonly string[] {
  const urls = map.kind === 'style' ? [map.url, ...map.extra_origins] : [map.url];
  return [...new Set(urls.map((url) => new URL(url).origin))];
}
