import { generateKeyPairSync } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { ReplayPack } from '../../core/detection/engine/detection-replay.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { GatewayClock } from '../../services/gateway/clock.ts';
import { BinaryStates } from '../../services/gateway/forward/binary-states.ts';
import { Forwarder } from '../../services/gateway/forward/forwarder.ts';
import type { LaneLimits } from '../../services/gateway/forward/live-lane.ts';
import { Uplink } from '../../services/gateway/forward/uplink.ts';
import type { HttpReply } from '../../services/gateway/http-client.ts';
import { DiskQueue } from '../../services/gateway/queue/disk-queue.ts';

const CREDENTIAL = { name: 'device/1', key: generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey, apiKey: '' };
const done = () => Promise.resolve();
const unexpected = (): never => {
  throw new Error('the gateway lost readings');
};

interface VirtualGatewayOptions {
  readonly directory: string;
  readonly orderedLimits?: LaneLimits;
  readonly onPack: (pack: ReplayPack) => void;
}

/** Hands each request to a function instead of the network. */
class DirectUplink extends Uplink {
  onBody: (device: string, body: string) => void = () => undefined;

  override post(headers: Readonly<Record<string, string>>, body: string): Promise<HttpReply> {
    this.onBody(headers['X-API-Key'] ?? '', body);
    return Promise.resolve({ status: 202, headers: {}, text: '' });
  }
}

/** A gateway's real queue and forwarder, for use under a `ManualClock`. Resumes the queue in the directory. */
export async function openVirtualGateway({ directory, onPack, ...limits }: VirtualGatewayOptions) {
  const clock = new GatewayClock();
  const queue = new DiskQueue({
    directory,
    maxBytes: 1e8,
    nowUs: () => clock.nowUs(),
    checkpoint: done,
    onLoss: unexpected,
    onDamage: unexpected,
  });
  const uplink = new DirectUplink({ ingestUrl: () => '', clock, saveClock: done, log: createLogger('test', 'silent') });
  uplink.onBody = (device, body) => {
    const records = JSON.parse(body) as readonly { n: string; t: number; v?: number; vb?: boolean }[];
    const readings = records.map(({ n, t, v, vb }) => ({
      device,
      metric: n,
      timeUs: Math.round(t * 1e6),
      value: Number(v ?? vb),
    }));
    onPack({ device, arrivedUs: clock.nowUs(), readings });
  };
  const forwarder = new Forwarder({
    queue,
    uplink,
    clock,
    binaryStates: new BinaryStates(),
    ...limits,
    credentialOf: (device) => ({ ...CREDENTIAL, apiKey: device }),
    isAdopted: () => true,
    canVote: () => false,
    isCatchingUp: () => false,
    onSent: () => undefined,
    onDiscard: unexpected,
  });
  await forwarder.recover();
  return {
    forwarder,
    /** Runs one tick, and whatever it can send without time passing. */
    async tick(isLinkUp: boolean): Promise<void> {
      uplink.error = isLinkUp ? undefined : 'down';
      forwarder.tick();
      await forwarder.close();
      await nextTurn();
    },
    async close(): Promise<void> {
      uplink.close();
      await queue.close();
    },
  };
}
