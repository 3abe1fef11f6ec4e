import * as control from '../../../control/security/blocks/block-network.ts';
import {
  listIngestBlocks,
  type NetworkBlock,
  type AutomaticBlock,
} from '../../../control/security/blocks/list-blocks.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { parseDurationMs } from '../../options/duration.ts';
import { printConfirmation, printResult, type OutputOptions } from '../../output/print.ts';
import { applyRegistryChange, waitForProjection, withDatabaseAndOptionalRedis } from '../../stores/with-stores.ts';
import { unwrapOutcome } from '../../unwrap-outcome.ts';

interface BlockOptions extends OutputOptions {
  readonly for?: string;
  readonly reason?: string;
  readonly force: boolean;
}

const OPTION_NAMES = { network: '', for_s: '--for' };

export async function blockNetwork(text: string, options: BlockOptions): Promise<void> {
  const { for: duration, reason, force } = options;
  const forS = duration === undefined ? null : parseDurationMs(duration) / 1000;
  const input = { network: text, reason, for_s: forS, even_wide: force };
  const parsed = control.parseIpBlockInput(input);
  if (!parsed.ok && parsed.error.code === 'network-too-wide') {
    throw new UsageFailure(`${parsed.error.detail}: add --force to block it anyway`, { code: parsed.error.code });
  }
  const block = unwrapOutcome(parsed, OPTION_NAMES);
  const blocked = await applyRegistryChange((stores) => control.blockNetwork(stores, localOperator(), block));
  const period = duration === undefined ? '' : ` for ${duration}`;
  printConfirmation(options, blocked, `${blocked.network} is blocked${period}`);
}

export async function unblockNetwork(text: string, options: OutputOptions): Promise<void> {
  const network = unwrapOutcome(control.parseBlockedNetwork(text), OPTION_NAMES);
  await withDatabaseAndOptionalRedis(async (stores, redisUrl) => {
    const { result, registryVersion } = unwrapOutcome(await control.unblockNetwork(stores, localOperator(), network));
    await waitForProjection(redisUrl, registryVersion);
    const others = result.ended === 0 ? '' : `; automatic blocks removed: ${result.ended}`;
    printConfirmation(options, result, `${result.network} is unblocked${others}`);
  });
}

export async function printIngestBlocks(options: OutputOptions): Promise<void> {
  const blocks = unwrapOutcome(
    await withDatabaseAndOptionalRedis((stores) => listIngestBlocks(stores, localOperator())),
  );
  printResult(options, blocks, formatLines(blocks.networks, blocks.sources));
}

function formatLines(networks: readonly NetworkBlock[], sources: readonly AutomaticBlock[]): readonly string[] {
  const lines = [
    ...networks.map(({ network, reason, expires_at: expiresAt }) => {
      const until = expiresAt === null ? 'until it is unblocked' : `until ${expiresAt}`;
      return `${network}  by an operator, ${until}${reason === null ? '' : `: ${reason}`}`;
    }),
    ...sources.map(({ address, claimant, offence, until }) => {
      const who = claimant === null ? '' : ` (${claimant})`;
      return `${address}${who}  automatic, offence ${offence}, until ${until}`;
    }),
  ];
  return lines.length === 0 ? ['nothing is blocked'] : lines;
}
