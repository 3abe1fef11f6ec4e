import { createHash, randomBytes } from 'node:crypto';
import { createApiKey, parseApiKey } from '../../../core/identity/api-key.ts';
import { accept } from '../../../core/result.ts';
import { hashForMosquitto } from '../../../platform/crypto/mosquitto-password.ts';
import { rejectWith, type Outcome } from '../../outcome.ts';

export interface ApiKeyRegistration {
  readonly id: string;
  /** SHA-256 of the key's text, 32 bytes. */
  readonly hash: Uint8Array;
  /** The key in Mosquitto's password hash format. Without it the device cannot log in to the broker. */
  readonly brokerHash?: string | undefined;
}

/** Validates an externally generated API key and returns the id and hashes to store. */
export function parseApiKeyText(text: string): Outcome<ApiKeyRegistration> {
  const apiKey = parseApiKey(text);
  if (apiKey === undefined) {
    return rejectWith('key-invalid', 'an API key has the form tt_<id>_<secret> with its checksum');
  }
  return accept(registrationOf(apiKey));
}

/** Generates an API key. The plaintext is returned once and never stored. */
export function generateApiKey(): { readonly text: string; readonly registration: ApiKeyRegistration } {
  const apiKey = createApiKey(randomBytes);
  return { text: apiKey.text, registration: registrationOf(apiKey) };
}

function registrationOf({ id, text }: { readonly id: string; readonly text: string }): ApiKeyRegistration {
  return { id, hash: createHash('sha256').update(text).digest(), brokerHash: hashForMosquitto(text) };
}
