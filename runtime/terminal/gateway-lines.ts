import { quoteForShell } from '../../core/text/quote-for-shell.ts';
import type { LocalGateway } from '../gateway/local-gateway.ts';

/** Output that is not a terminal usually ends up in a log, so there the command reads the secret from its file. */
export function formatGatewayLines({ id, input }: LocalGateway, consoleUrl: string, isTerminal: boolean): string[] {
  if (input === undefined)
    return [`  gateway    off, so ${id} and its sensors are reported offline; --gateway starts it`];
  const header = isTerminal
    ? quoteForShell(`Authorization: Bearer ${input.secret}`)
    : `"Authorization: Bearer $(cat ${quoteForShell(input.secretPath)})"`;
  return [
    `  gateway    send a reading, then adopt its sensor at ${consoleUrl}/gateways/${id}`,
    `             curl ${input.url}/sensors/my-sensor -H ${header} -d '{"temperature": 21.5}'`,
  ];
}
