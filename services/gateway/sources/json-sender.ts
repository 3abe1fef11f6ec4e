import { textAt, type JsonObject } from './json-fields.ts';
import { truncate } from './source.ts';

const SENDER_FIELD = /^(?:device|device_id)$/i;
const MAX_SENDER_LENGTH = 100;

/** The name that a sender of flat JSON gives itself. `id` is left out, because it often counts messages. */
export function findSender(json: JsonObject): string | undefined {
  const field = Object.keys(json).find((name) => SENDER_FIELD.test(name));
  const sender = field === undefined ? undefined : textAt(json, field);
  return sender === undefined ? undefined : truncate(sender, MAX_SENDER_LENGTH);
}
