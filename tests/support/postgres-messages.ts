/** Messages of PostgreSQL's wire protocol, for tests that decide about every byte. */

/** @param type empty for a startup packet */
export function frontendMessage(type: string, body = ''): Buffer {
  const message = Buffer.from(`${type}....${body}`, 'latin1');
  message.writeInt32BE(message.length - type.length, type.length);
  return message;
}

export const STARTUP = frontendMessage('', '\0\x03\0\0user\0postgres\0database\0postgres\0\0');
export const SYNC = frontendMessage('S');
export const FLUSH = frontendMessage('H');

export const simpleQuery = (sql: string): Buffer => frontendMessage('Q', `${sql}\0`);

/** Parse, Bind and Execute. @param parameter at most 255 characters */
export function statement(sql: string, parameter: string): Buffer {
  return Buffer.concat([
    frontendMessage('P', `\0${sql}\0\0\0`),
    frontendMessage('B', `\0\0\0\0\0\x01\0\0\0${String.fromCharCode(parameter.length)}${parameter}\0\0`),
    frontendMessage('E', '\0\0\0\0\0'),
  ]);
}
