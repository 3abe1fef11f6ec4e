import type { IClientOptions } from 'mqtt';

/** Parses the broker URL, because the client's own parsing triggers a deprecation warning. */
export function parseBrokerUrl(
  url: string,
): Pick<IClientOptions, 'host' | 'password' | 'path' | 'port' | 'protocol' | 'username'> {
  const { protocol, hostname, port, username, password, pathname, search } = new URL(url);
  return {
    protocol: protocol.replace(':', '') as NonNullable<IClientOptions['protocol']>,
    host: hostname.replace(/^\[(.*)\]$/, '$1'),
    path: `${pathname}${search}`,
    ...(port !== '' && { port: Number(port) }),
    ...(username !== '' && { username: decodeURIComponent(username) }),
    ...(password !== '' && { password: decodeURIComponent(password) }),
  };
}
