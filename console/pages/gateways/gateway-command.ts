interface GatewaySetup {
  readonly url: string;
  readonly token: string;
  /** Broker URL or host; empty for none. */
  readonly broker: string;
  readonly hasShake: boolean;
}

const SHAKE_PORT = 8888;

export const quote = (word: string): string =>
  /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;

export function gatewayCommand({ url, token, broker, hasShake }: GatewaySetup): string {
  const address = broker.trim();
  return [
    ...['telltale', 'gateway', '--url', url, '--token', token],
    ...(address === '' ? [] : ['--mqtt', address.includes('://') ? address : `mqtt://${address}`]),
    ...(hasShake ? ['--shake-port', String(SHAKE_PORT)] : []),
  ]
    .map(quote)
    .join(' ');
}
