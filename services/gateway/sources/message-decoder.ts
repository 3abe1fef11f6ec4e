import type { DecoderSettings, MessageDecoder } from './decoder.ts';

/** @param _snapshot a stored `DecoderSnapshot`; parts that cannot be read are ignored */
export function createMessageDecoder(_settings: DecoderSettings = {}, _snapshot?: unknown): MessageDecoder {
  return {
    decode: () => ({
      source: undefined,
      readings: [],
      dropped: [{ code: 'unrecognized', message: 'No source recognizes this message.' }],
      devices: [],
    }),
    configure: () => undefined,
    device: () => undefined,
    devices: () => [],
    subscriptions: () => [],
    revision: 0,
    snapshot: () => ({ version: 1 }),
  };
}
