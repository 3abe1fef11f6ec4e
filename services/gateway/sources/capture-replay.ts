/** Decodes captured messages, one JSON object per line, as a fresh gateway that adopts every device would. */
import { z } from 'zod';
import type { DecodeResult, DecoderSettings, SourceMessage } from './decoder.ts';
import { parseJson } from './json-fields.ts';
import { createMessageDecoder } from './message-decoder.ts';
import { isShellyField } from './shelly.ts';

const configuredSchema = z.object({
  device: z.string().min(1).optional(),
  model: z.string().optional(),
  fields: z
    .record(z.string(), z.tuple([z.string().min(1), z.string().nullish()], { error: 'must be [metric, unit]' }))
    .optional(),
  deviceField: z.string().optional(),
  timeField: z.string().optional(),
});

const lineSchema = z
  .object(
    {
      at: z.number({ error: 'must be the arrival time in Unix seconds' }).min(0).max(1e11, 'must be in Unix seconds'),
      topic: z.string().nullish(),
      path: z.string().nullish(),
      payload: z.string({ error: 'must be the text of the message, as a JSON string' }),
      retained: z.boolean().nullish(),
      kept: z.boolean().nullish(),
      from: z.string().nullish(),
      configured: configuredSchema.nullish(),
    },
    { error: 'it must be one JSON object' },
  )
  .refine(({ topic, path }) => Boolean(topic ?? path), 'it needs "topic" or "path"');

export class CaptureReplay {
  readonly #decoder = createMessageDecoder();
  #settings: DecoderSettings = {};

  /** Returns a string that explains an invalid line. */
  decodeLine(text: string): DecodeResult | string {
    const { data: line, error } = lineSchema.safeParse(parseJson(text));
    if (line === undefined) {
      const { path = [], message = '' } = error.issues[0] ?? {};
      return path.length === 0 ? message : `"${path.join('.')}" ${message.replace(/^Invalid input: /, 'is invalid: ')}`;
    }
    const message = {
      at: line.at,
      topic: line.topic ?? undefined,
      path: line.path ?? undefined,
      payload: line.payload,
      retained: line.retained ?? false,
      isBacklog: line.kept ?? false,
      infersBacklog: typeof line.kept !== 'boolean',
      from: line.from ?? undefined,
    };
    if (line.configured) {
      this.#settings = withConfigured(this.#settings, message, line.configured);
      this.#decoder.configure(this.#settings);
    }
    return this.#decoder.decode(message);
  }
}

/** `configured` applies to the sender of its line: a Shake's address, a preset's device, or else the topic. */
function withConfigured(
  settings: DecoderSettings,
  message: SourceMessage,
  { model, ...mapping }: z.infer<typeof configuredSchema>,
): DecoderSettings {
  const { from, topic, path = '' } = message;
  const { device, fields } = mapping;
  if (path.startsWith('udp')) {
    if (from === undefined) return settings;
    const before = settings.shakes?.[from];
    const shake = { device: device ?? before?.device ?? `shake-${from}`, model: model ?? before?.model ?? '' };
    return { ...settings, shakes: { ...settings.shakes, [from]: shake } };
  }
  if (fields === undefined) return settings;
  const { source, devices } = createMessageDecoder().decode(message);
  const isShelly = source === 'shelly' && Object.keys(fields).every(isShellyField);
  const isLines = source === 'line-protocol' && devices.length > 0;
  if (isShelly || isLines || source === 'things-stack' || source === 'chirpstack' || source === 'rtl_433')
    return { ...settings, fields: { ...settings.fields, ...Object.fromEntries(devices.map((id) => [id, fields])) } };
  const address = topic ?? path.split('?')[0] ?? '';
  const others = settings.mappings?.filter((each) => each.topic !== address) ?? [];
  return { ...settings, mappings: [{ ...mapping, topic: address }, ...others] };
}
