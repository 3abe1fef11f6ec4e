const MAX_LENGTH = 240;
/** Shorter strings would match ordinary words. */
const MIN_SECRET_LENGTH = 4;

/** A server's reply as one short line for operators, without secrets, email addresses or phone numbers. */
export function redactServerReply(reply: string, secrets: readonly (string | null | undefined)[] = []): string {
  const line = secrets
    .filter((secret): secret is string => typeof secret === 'string' && secret.length >= MIN_SECRET_LENGTH)
    .flatMap((secret) => [secret, new URLSearchParams({ s: secret }).toString().slice(2)])
    .sort((a, b) => b.length - a.length)
    .reduce((text, secret) => text.replaceAll(secret, '[redacted]'), reply)
    .slice(0, MAX_LENGTH * 8)
    .replace(/[^\s<>()[\]:;,]+@[^\s<>()[\]:;,]+|\+\d{7,15}/g, '[address]')
    .replace(/[\p{Cc}\s]+/gu, ' ')
    .trim()
    .replace(/\.$/, '');
  const characters = Array.from(line);
  return characters.length > MAX_LENGTH ? `${characters.slice(0, MAX_LENGTH).join('')}…` : line;
}
