import { PUBLIC_NTFY_HOST } from '../../../core/notifications/public-ntfy.ts';

export const DEFAULT_NTFY_SERVER = `https://${PUBLIC_NTFY_HOST}`;

/** 32 characters, without those that are easily mistaken for each other when a topic is typed on a phone. */
const ALPHABET = 'abcdefghijkmnpqrstuvwxyz23456789';
const GROUPS = 4;
const GROUP_LENGTH = 4;

/** A topic is ntfy's only secret. This one has 80 random bits. */
export function createTopic(): string {
  const group = (): string =>
    Array.from(crypto.getRandomValues(new Uint8Array(GROUP_LENGTH)), (byte) =>
      ALPHABET.charAt(byte % ALPHABET.length),
    ).join('');
  return ['telltale', ...Array.from({ length: GROUPS }, group)].join('-');
}

export interface TopicAddress {
  /** Where Telltale posts. It keeps a login that the server's address has. */
  readonly url: string;
  readonly host: string;
  /** Subscribes ntfy's Android app. */
  readonly appLink: string;
}

/** Undefined unless the server is an http(s) address. Without a scheme, it is https. */
export function topicAddressOf(server: string, topic: string): TopicAddress | undefined {
  const text = server.trim();
  const url = URL.parse(text.includes('://') ? text : `https://${text}`);
  if (url === null || !/^https?:$/.test(url.protocol)) return undefined;
  url.pathname = `${url.pathname.replace(/\/+$/, '')}/${topic}`;
  const appLink = `ntfy://${url.host}${url.pathname}${url.protocol === 'http:' ? '?secure=false' : ''}`;
  return { url: url.href, host: url.host, appLink };
}
