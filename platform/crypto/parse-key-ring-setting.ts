import { StartupError } from '../lifecycle/startup-error.ts';
import { KeyRing, KeyRingError } from './key-ring.ts';

/** Parses TELLTALE_API_KEY_RING, and throws a StartupError if it is invalid. */
export function parseKeyRingSetting(text: string): KeyRing {
  try {
    return KeyRing.parse(text);
  } catch (error) {
    if (!(error instanceof KeyRingError)) throw error;
    throw new StartupError(`TELLTALE_API_KEY_RING: ${error.message}`);
  }
}
