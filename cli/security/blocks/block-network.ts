import * as control from '../../../control/security/blocks/block-network.ts';
import {
  listIngestBlocks,
  type NetworkBlock,
  type AutomaticBlock,
} from '../../../control/security/blocks/list-blocks.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { parseDuration } from '../../options/duration.ts';
import { tellDone, tellResult, type OutputOptions } from '../../output/tell.ts';
import { applyChange, untilProjected, withKnownStores } from '../../stores/with-stores.ts';
import { takeOutcome } from '../../take-outcome.ts';

interface BlockOptions extends OutputOptions {
  readonly for?: string;
  readonly reason?: string;
  readonly force: boolean;
}

const OPTIONS = { network: '', for_s: '--for' };

export async function blockNetwork(text: string, options: BlockOptions): Promise<void> {
  const { for: duration, reason, force } = options;
  const forS = duration === undefined ? null : parseDuration(duration) / 1000;
  const said = { network: text, reason, for_s: forS, even_wide: force };
  const parsed = control.parseNewBlock(said);
  if (!parsed.ok && parsed.error.code === 'network-too-wide') {
    throw new UsageFailure(`${parsed.error.detail}: add --force if you mean it`, { code: parsed.error.code });
  }
  const block = takeOutcome(parsed, OPTIONS);
  const blocked = await applyChange((stores) => control.blockNetwork(stores, localOperator(), block));
  const how = duration === undefined ? '' : ` for ${duration}`;
  tellDone(options, blocked, `${blocked.network} is blocked${how}`);
}

export async function unblockNetwork(text: string, options: OutputOptions): Promise<void> {
  const network = takeOutcome(control.parseBlockedNetwork(text), OPTIONS);
  await withKnownStores(async (stores, redisUrl) => {
    const { result, registryVersion } = takeOutcome(await control.unblockNetwork(stores, localOperator(), network));
    await untilProjected(redisUrl, registryVersion);
    const others = result.ended === 0 ? '' : `; blocks for failures ended: ${result.ended}`;
    tellDone(options, result, `${result.network} is unblocked${others}`);
  });
}

export async function printBlocked(options: OutputOptions): Promise<void> {
  const blocks = takeOutcome(await withKnownStores((stores) => listIngestBlocks(stores, localOperator())));
  tellResult(options, blocks, formatLines(blocks.networks, blocks.sources));
}

function formatLines(networks: readonly NetworkBlock[], sources: readonly AutomaticBlock[]): readonly string[] {
  const lines = [
    ...networks.map(({ network, reason, expires_at: expiresAt }) => {
      const until = expiresAt === null ? 'until it is unblocked' : `until ${expiresAt}`;
      return `${network}  by an operator, ${until}${reason === null ? '' : `: ${reason}`}`;
    }),
    ...sources.map(({ address, claimant, offence, until }) => {
      const who = claimant === null ? '' : ` (${claimant})`;
      return `${address}${who}  for failures, time ${offence}, until ${until}`;
    }),
  ];
  return lines.length === 0 ? ['nothing is blocked'] : lines;
}
