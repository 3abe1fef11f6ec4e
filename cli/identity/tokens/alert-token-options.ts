import { InvalidArgumentError, Option, type Command } from 'commander';
import { ZONE_ID_PATTERN } from '../../../core/detection/rules/rule-parts.ts';

export interface AlertTokenOptions {
  /** Token lifetime in seconds. */
  readonly ttl: number;
  readonly account: string;
  readonly audience: string;
  readonly issuer?: string;
  /** Zones that the token is limited to; undefined for all zones. */
  readonly zone?: readonly string[];
  /** Directory of the private key and the JWKS file. */
  readonly dir?: string;
  readonly newKey: boolean;
  readonly json: boolean;
}

const MAX_TTL_S = 366 * 86_400;
const UNITS: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400 };

function parseTtl(text: string): number {
  const [, count = '', unit = ''] = /^(\d{1,9})([smhd])$/.exec(text) ?? [];
  const seconds = Number(count) * (UNITS[unit] ?? NaN);
  if (!(seconds > 0 && seconds <= MAX_TTL_S))
    throw new InvalidArgumentError('It must be a duration of at most 366 days, such as 90s, 15m, 1h or 30d.');
  return seconds;
}

function parseAccount(text: string): string {
  if (!/^[A-Za-z0-9][A-Za-z0-9@:._-]{0,127}$/.test(text)) {
    throw new InvalidArgumentError('It may contain only letters, digits and @ : . _ -');
  }
  return text;
}

function addZone(text: string, previous: readonly string[] = []): readonly string[] {
  if (!ZONE_ID_PATTERN.test(text)) {
    throw new InvalidArgumentError(
      'A zone id has only lowercase letters, digits and hyphens; see "telltale zones list".',
    );
  }
  return [...previous, text];
}

export function addAlertTokenOptions(command: Command): Command {
  return command
    .addOption(new Option('--ttl <duration>', 'how long it is valid').argParser(parseTtl).default(3600, '1h'))
    .option('--account <name>', 'subscriber name (the subject of the token)', parseAccount, 'subscriber')
    .option('--audience <name>', 'must match TELLTALE_BROADCASTER_TOKEN_AUDIENCE', 'telltale-alerts')
    .option('--issuer <name>', 'must match TELLTALE_BROADCASTER_TOKEN_ISSUER')
    .option('--zone <id>', 'limit the token to a site or zone; repeatable', addZone)
    .option('--dir <folder>', 'folder of the signing keys (default: tokens in the data folder, .telltale)')
    .option(
      '--new-key',
      'generate a new signing key; tokens of older keys stay valid while those are in the JWKS file',
      false,
    );
}
