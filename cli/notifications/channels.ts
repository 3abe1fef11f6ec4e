import { setTimeout as delay } from 'node:timers/promises';
import { channelUpdateSchema, newChannelSchema, type ChannelUpdate } from '../../contracts/operations/channels.ts';
import { isRelayPreset, isSirenChannel } from '../../contracts/operations/siren-channels.ts';
import * as changes from '../../control/notifications/channels/change-channels.ts';
import { findChannel, listChannels as list } from '../../control/notifications/channels/list-channels.ts';
import { findNewSetting } from '../../control/notifications/channels/reject-settings.ts';
import { sendTestNotification } from '../../control/notifications/channels/send-test.ts';
import type { ChannelStores } from '../../control/notifications/channels/stored-channel.ts';
import { findDelivery } from '../../control/notifications/deliveries/deliveries.ts';
import { parseInput } from '../../control/outcome.ts';
import { readJsonFile } from '../../platform/files/read-json-file.ts';
import { CommandFailure } from '../../platform/lifecycle/command-failure.ts';
import { withAccountStores as withSealed } from '../identity/accounts/account-stores.ts';
import { localOperator } from '../operator.ts';
import { parseDurationMs } from '../options/duration.ts';
import { formatTable } from '../output/table.ts';
import { printNotice, printConfirmation, printResult, type OutputOptions } from '../output/print.ts';
import { withRedis } from '../stores/with-stores.ts';
import { unwrapFileOutcome, unwrapOutcome } from '../unwrap-outcome.ts';

const ALL = { limit: 2000 };
const TEST_TIMEOUT_MS = 30_000;
const POLL_INTERVAL_MS = 200;
const STATE_LABELS = { untried: 'unused', well: 'healthy', failing: 'failing', disabled: 'disabled' } as const;

export async function listChannels(options: OutputOptions): Promise<void> {
  await withSealed(async (stores) => {
    const { items } = unwrapOutcome(await list(stores, localOperator(), ALL));
    const rows = items.map(({ id, name, kind, where, state, failure }) => [
      id,
      name,
      kind,
      where,
      STATE_LABELS[state],
      failure ?? '',
    ]);
    const headers = ['channel', 'name', 'kind', 'destination', 'state', 'last error'];
    printResult(options, { channels: items }, items.length === 0 ? ['no channels'] : formatTable(headers, rows));
  });
}

/** Adds a channel. Only its signing secret, if it has one, is printed on stdout. */
export async function addChannel(file: string, options: OutputOptions): Promise<void> {
  const channel = unwrapFileOutcome(parseInput(newChannelSchema, readJsonFile(file)), `${file} is not a valid channel`);
  await withStoresFor(channel, async (stores) => {
    const added = unwrapOutcome(await changes.addChannel(stores, localOperator(), channel));
    printSecret(options, added, isSirenChannel(channel));
    if (options.json !== true) printNotice(`${added.id} is added`);
  });
}

export async function runUpdateChannel(id: string, file: string, options: OutputOptions): Promise<void> {
  const change = unwrapFileOutcome(
    parseInput(channelUpdateSchema, readJsonFile(file)),
    `${file} is not a valid channel update`,
  );
  await apply(id, change, options, `${id} is updated`);
}

export async function setChannelDisabled(id: string, disabled: boolean, options: OutputOptions): Promise<void> {
  await apply(id, { disabled }, options, `${id} is ${disabled ? 'disabled' : 'enabled'}`);
}

export async function removeChannel(id: string, options: OutputOptions): Promise<void> {
  await withSealed(async (stores) => {
    unwrapOutcome(await changes.removeChannel(stores, localOperator(), id));
    printConfirmation(options, { channel: id }, `${id} is removed`);
  });
}

export async function runRotateWebhookSecret(
  id: string,
  { overlap, ...options }: OutputOptions & { readonly overlap: string },
): Promise<void> {
  const overlapS = parseDurationMs(overlap) / 1000;
  await withSealed(async (stores) => {
    const rotated = unwrapOutcome(await changes.rotateWebhookSecret(stores, localOperator(), id, overlapS));
    const isRelay = isRelayPreset(unwrapOutcome(await findChannel(stores, localOperator(), id)).settings.preset);
    printSecret(options, rotated, isRelay);
    if (isRelay && options.json !== true) printNotice(`${id} is a relay, so its requests are not signed`);
  });
}

export async function testChannel(
  id: string,
  { to, earthquake, ...options }: OutputOptions & { readonly to?: string; readonly earthquake?: boolean },
): Promise<void> {
  await withSealed(async (stores) => {
    const { unconfirmed } = unwrapOutcome(await findChannel(stores, localOperator(), id));
    const queued = await sendTestNotification(stores, localOperator(), id, to, earthquake);
    // The channel exists, so what was not found is the default recipient: the operating system user.
    if (!queued.ok && queued.error.code === 'not-found' && to === undefined) {
      throw new CommandFailure(`${id} has no recipients of its own: add --to <username>`, { code: 'not-found' });
    }
    const { delivery: deliveryId } = unwrapOutcome(queued);
    const success = unconfirmed
      ? `${id} accepted the test, but it also accepts messages that it cannot deliver: check that the test arrived`
      : `test delivered via ${id}`;
    const deadlineMs = performance.now() + TEST_TIMEOUT_MS;
    for (;;) {
      const delivery = unwrapOutcome(await findDelivery(stores, localOperator(), deliveryId));
      if (delivery.state === 'delivered') return printConfirmation(options, { delivery }, success);
      if (delivery.reason !== null) throw new CommandFailure(`the test notification failed: ${delivery.reason}`);
      if (performance.now() > deadlineMs)
        throw new CommandFailure('the test notification is still queued: is the notifier running?');
      await delay(POLL_INTERVAL_MS);
    }
  });
}

/** Opens Redis only for the settings that are refused during an upgrade. */
async function withStoresFor(fields: object, use: (stores: ChannelStores) => Promise<void>): Promise<void> {
  const needsRedis = findNewSetting(fields) !== undefined;
  await withSealed((stores, url) =>
    needsRedis && url ? withRedis(url, (redis) => use({ ...stores, redis })) : use(stores),
  );
}

async function apply(id: string, change: ChannelUpdate, options: OutputOptions, line: string): Promise<void> {
  await withStoresFor(change, async (stores) => {
    unwrapOutcome(await changes.changeChannel(stores, localOperator(), id, change));
    printConfirmation(options, { channel: id }, line);
  });
}

/** A relay has a secret, which it never uses. Only JSON has it, for programs that expect one from every webhook. */
function printSecret(options: OutputOptions, { id, secret }: changes.SavedChannel, isUnsigned: boolean): void {
  const isShown = secret !== null && !isUnsigned;
  printResult(options, { channel: id, secret }, isShown ? [secret] : []);
  if (isShown && options.json !== true) printNotice(`${id} signs with this secret from now on; it is shown only once`);
}
