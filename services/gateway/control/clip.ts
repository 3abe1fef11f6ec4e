import { GATEWAY_LIMITS } from '../../../contracts/protocol/gateway.ts';

/** Shortens untrusted text, and replaces what a database cannot store. Copies it, so that no large message is retained. */
export const clip = (text: string, length: number): string =>
  Buffer.from(text.slice(0, length)).toString().replaceAll('\0', '\uFFFD');

export const clipName = (text: string): string => clip(text, GATEWAY_LIMITS.nameChars);
export const clipMessage = (text: string): string => clip(text, GATEWAY_LIMITS.messageChars);
