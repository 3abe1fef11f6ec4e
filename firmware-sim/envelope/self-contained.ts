import type { SignedEnvelope } from './envelope.ts';

interface Message {
  readonly apiKey: string;
  /** Media type of the envelope, not of the pack inside it. */
  readonly mediaType: string;
  readonly message: Uint8Array;
}

/** Builds an envelope whose body contains its signature, so HTTP needs no signature headers. */
export function createSelfContainedEnvelope(
  { nonce, createdS }: Pick<SignedEnvelope, 'nonce' | 'createdS'>,
  { apiKey, mediaType, message }: Message,
): SignedEnvelope {
  const headers = { 'X-API-Key': apiKey, 'Content-Type': mediaType, 'Content-Length': String(message.length) };
  return { nonce, createdS, headers, content: message };
}
