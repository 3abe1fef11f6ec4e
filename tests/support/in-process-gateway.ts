import assert from 'node:assert/strict';
import { Registry } from 'prom-client';
import { gatewaySyncReplySchema, type SyncedAdoption } from '../../contracts/protocol/gateway.ts';
import { GatewayClock } from '../../services/gateway/clock.ts';
import { Adoptions } from '../../services/gateway/control/adoptions.ts';
import { Inventory } from '../../services/gateway/control/inventory.ts';
import { NameReporter } from '../../services/gateway/control/name-reports.ts';
import { BinaryStates } from '../../services/gateway/forward/binary-states.ts';
import type { Forwarder } from '../../services/gateway/forward/forwarder.ts';
import { Receipts } from '../../services/gateway/inputs/receipts.ts';
import { RetainedCopies } from '../../services/gateway/inputs/retained-copies.ts';
import { MessageRouter } from '../../services/gateway/message-router.ts';
import { GatewayMetrics } from '../../services/gateway/metrics.ts';
import type { DiskQueue } from '../../services/gateway/queue/disk-queue.ts';
import type { QueueEntry } from '../../services/gateway/queue/entry.ts';
import { createMessageDecoder } from '../../services/gateway/sources/message-decoder.ts';
import type { GatewayClient } from './gateway-client.ts';

interface SavedState {
  readonly snapshot?: unknown;
  readonly adopted?: readonly SyncedAdoption[];
}

/** A gateway from its inputs to its queue, which syncs when it is told to instead of every two seconds. */
export function openInProcessGateway(client: GatewayClient, saved: SavedState, onEntry: (entry: QueueEntry) => void) {
  const clock = new GatewayClock();
  const adoptions = new Adoptions('');
  if (saved.adopted !== undefined) adoptions.replace(saved.adopted, () => undefined, clock.stampUs());
  const decoder = createMessageDecoder(adoptions.decoderSettings(), saved.snapshot);
  const inventory = new Inventory(decoder);
  const names = new NameReporter(decoder);
  const binaryStates = new BinaryStates();
  const deliver = (entry: QueueEntry): void => {
    binaryStates.record(entry, 'delivered', clock.stampUs());
    onEntry(entry);
  };
  const router = new MessageRouter({
    decoder,
    clock,
    adoptions,
    inventory,
    forwarder: { submit: deliver } as unknown as Forwarder,
    binaryStates,
    queue: { whenSafe: () => Promise.resolve() } as unknown as DiskQueue,
    receipts: new Receipts(),
    copies: new RetainedCopies(),
    metrics: new GatewayMetrics(new Registry()),
  });
  return {
    send: (address: string, payload: string) =>
      void router.handle({ [address.startsWith('/') ? 'path' : 'topic']: address, payload: Buffer.from(payload) }),
    /** As for an entry that was still on the disk at a restart. */
    deliver,
    /** Returns the devices whose alarm is sent again when a rule for the metric changes. */
    restateAlarms(metric: string): string[] {
      binaryStates.restateAlarms([metric]);
      const restated = binaryStates.takeRestatements(
        () => clock.stampUs(),
        (state) => !adoptions.isOfFormerHardware(state),
      );
      return restated.map(({ device }) => device);
    },
    async sync(): Promise<void> {
      const reply = await client.sync({ inventory: inventory.report(), ...names.report(adoptions.devices) });
      assert.equal(reply.status, 200, JSON.stringify(reply.body));
      const { adopted = [] } = gatewaySyncReplySchema.parse(reply.body);
      const changes = adoptions.replace(adopted, () => undefined, clock.stampUs());
      decoder.configure(adoptions.decoderSettings());
      router.followAdoptions(changes);
    },
    save: (): Required<SavedState> => ({
      snapshot: JSON.parse(JSON.stringify(decoder.snapshot())),
      adopted: adoptions.devices,
    }),
  };
}
