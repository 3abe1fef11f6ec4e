const ANY_ADDRESS: Readonly<Record<string, string>> = { '0.0.0.0': '127.0.0.1', '::': '[::1]' };

export function withoutCredentials(url: string): string {
  const parsed = new URL(url);
  parsed.username = '';
  parsed.password = '';
  return parsed.href;
}

export function toConnectableUrl(
  scheme: 'http' | 'ws',
  { host, port }: { readonly host: string; readonly port: number },
): string {
  const reachable = ANY_ADDRESS[host] ?? (host.includes(':') ? `[${host}]` : host);
  return `${scheme}://${reachable}:${port}`;
}
