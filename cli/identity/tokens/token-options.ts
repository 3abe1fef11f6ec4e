import { InvalidArgumentError, type Command } from 'commander';
import { ZONE_ID } from '../../../core/detection/rules/rule-parts.ts';

export interface TokenOptions {
  /** Seconds. */
  readonly ttl: number;
  readonly account: string;
  readonly audience: string;
  readonly issuer?: string;
  /** Of which alone it lets its bearer hear; undefined for all. */
  readonly zone?: readonly string[];
  /** Folder of the private key and of the JWKS file. */
  readonly dir: string;
  readonly newKey: boolean;
  readonly json: boolean;
}

const LONGEST_S = 366 * 86_400;
const UNITS: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400 };

function parseTtl(text: string): number {
  const [, count = '', unit = ''] = /^(\d{1,9})([smhd])$/.exec(text) ?? [];
  const seconds = Number(count) * (UNITS[unit] ?? NaN);
  if (!(seconds > 0 && seconds <= LONGEST_S)) throw new InvalidArgumentError('give it like 90s, 15m, 1h or 30d.');
  return seconds;
}

function parseAccount(text: string): string {
  if (!/^[A-Za-z0-9][A-Za-z0-9@:._-]{0,127}$/.test(text)) {
    throw new InvalidArgumentError('an account has letters, digits and @ : . _ -');
  }
  return text;
}

function addZone(text: string, before: readonly string[] = []): readonly string[] {
  if (!ZONE_ID.test(text)) {
    throw new InvalidArgumentError(
      'an id of a zone has lower case letters, digits and hyphens; "telltale zones list" has them.',
    );
  }
  return [...before, text];
}

export function addTokenOptions(command: Command): Command {
  return command
    .option('--ttl <time>', 'how long it is valid', parseTtl, 3600)
    .option('--account <name>', 'account that it is for', parseAccount, 'subscriber')
    .option('--audience <name>', 'TELLTALE_BROADCASTER_TOKEN_AUDIENCE', 'telltale-alerts')
    .option('--issuer <name>', 'TELLTALE_BROADCASTER_TOKEN_ISSUER')
    .option('--zone <id>', 'only alerts of this zone; repeat for more', addZone)
    .option('--dir <folder>', 'folder of the signing keys', '.telltale/tokens')
    .option(
      '--new-key',
      'make a new signing key; tokens of older keys stay valid while those are in the JWKS file',
      false,
    );
}
