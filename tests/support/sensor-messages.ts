import type { DecodeResult, DecoderSettings, SourceMessage } from '../../services/gateway/sources/decoder.ts';
import { createMessageDecoder } from '../../services/gateway/sources/message-decoder.ts';

export const START_S = 1_800_000_000;

/** A decoder with a clock that advances 10 s per message, unless the message has its own `at`. */
export function openDecoder(settings?: DecoderSettings, snapshot?: unknown) {
  const decoder = createMessageDecoder(settings, snapshot);
  let at = START_S;
  /** An address that starts with `/` or `udp:` is a path. */
  const send = (address: string, body: unknown, rest: Partial<SourceMessage> = {}): DecodeResult => {
    at = rest.at ?? at + 10;
    const payload = typeof body === 'string' || body instanceof Uint8Array ? body : JSON.stringify(body);
    return decoder.decode({ [/^(\/|udp:)/.test(address) ? 'path' : 'topic']: address, payload, ...rest, at });
  };
  /** Returns `<metric>=<value> <unit>` for each reading, then `!<code>` for each drop reason. */
  const read = (...message: Parameters<typeof send>): string[] => {
    const { readings, dropped } = send(...message);
    return [
      ...readings.map(({ metric, value, unit }) => `${metric}=${value} ${unit ?? ''}`.trim()),
      ...dropped.map(({ code }) => `!${code}`),
    ];
  };
  /** Announces an entity whose state topic is its object id. */
  const announce = (objectId: string, config: object = {}, component = 'sensor'): DecodeResult =>
    send(`homeassistant/${component}/node/${objectId}/config`, { stat_t: objectId, dev: { ids: 'node' }, ...config });
  return { decoder, send, read, announce };
}
