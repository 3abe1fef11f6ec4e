import type { GatewayStatus } from '../../../contracts/protocol/gateway.ts';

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

const EXAMPLE_PATH = '/sensors/my-sensor';
const EXAMPLE_BODY = quote('{"temperature": 21.5}');
/** A port that is open on all of a machine's addresses. */
const ANY_HOST = /^(?:0\.0\.0\.0|::)(?=:\d+$)/;

interface ExampleCommand {
  readonly kind: 'http' | 'mqtt';
  readonly command: string;
}

/** For each input that takes flat JSON, a command that sends a reading from the gateway's machine. */
export function exampleRequests(inputs: GatewayStatus['inputs']): readonly ExampleCommand[] {
  return inputs.flatMap(({ kind, address }): ExampleCommand[] => {
    if (kind === 'mqtt' && /^mqtts?:\/\//.test(address))
      return [{ kind, command: `mosquitto_pub -L ${quote(address + EXAMPLE_PATH)} -m ${EXAMPLE_BODY}` }];
    if (kind !== 'http') return [];
    const url = quote(`http://${address.replace(ANY_HOST, '127.0.0.1')}${EXAMPLE_PATH}`);
    return [{ kind, command: `curl ${url} -H 'Authorization: Bearer <secret>' -d ${EXAMPLE_BODY}` }];
  });
}
