import type { ReceivedMail } from '../../testbed/stack/mail-server.ts';

const ENCODED_WORD = /=\?UTF-8\?([QB])\?(.*?)\?=(?:\s+(?==\?))?/g;

function decodeQuoted(text: string): string {
  const bytes = text.replace(/=([0-9A-F]{2})/g, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
  return Buffer.from(bytes, 'latin1').toString();
}

/** A header, decoded. */
export const headerOf = ({ headers }: ReceivedMail, name: string): string =>
  (headers.find(([each]) => each === name)?.[1] ?? '').replace(ENCODED_WORD, (_, encoding: string, text: string) =>
    encoding === 'B' ? Buffer.from(text, 'base64').toString() : decodeQuoted(text.replaceAll('_', ' ')),
  );

/** The text of a part of a mail, decoded. */
export function partOf({ source }: ReceivedMail, type: 'text/plain' | 'text/html'): string {
  const start = source.indexOf(`Content-Type: ${type}`);
  const [head = '', ...rest] = source.slice(start).split('\r\n\r\n');
  const body = rest.join('\r\n\r\n').split(/\r\n----_NmP/, 1)[0] ?? '';
  if (/base64/i.test(head)) return Buffer.from(body, 'base64').toString();
  if (!/quoted-printable/i.test(head)) return body;
  return decodeQuoted(body.replace(/=\r\n/g, ''));
}
