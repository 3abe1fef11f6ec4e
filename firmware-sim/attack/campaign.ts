import type { SimulatedDevice } from '../device/simulated-device.ts';
import type { Encoding } from '../envelope/encoding.ts';
import type { FleetDevice } from '../fleet/fleet-device.ts';
import type { NonceCounter } from '../fleet/nonce-counter.ts';
import { pause } from '../pause.ts';
import { HttpConnection } from '../transport/http-connection.ts';
import { localAddressOf } from '../transport/local-address.ts';
import type { Transport } from '../transport/transport.ts';
import type { AttackTally } from './attack-tally.ts';
import { runAttacker, type AttackerOptions } from './attacker.ts';
import { CapturedEnvelopes } from './captured-envelopes.ts';
import { FLOOD_CONNECTIONS, runFlooder } from './flooder.ts';
import { createAttackGenerator } from './attack-generators.ts';
import { createRestingSample } from './resting-pack.ts';
import type { PlannedAttacker } from './plan-attackers.ts';

const VICTIM_PERIOD_MS = 1000;

export interface AttackCampaignOptions {
  readonly attackers: readonly PlannedAttacker[];
  /** Each attacker's reserved device and nonce counter. */
  readonly reserved: readonly { readonly device: FleetDevice; readonly nonces: NonceCounter }[];
  readonly encoding: Encoding;
  /** Ingest URL. Attackers always use HTTP, because an MQTT broker would hide their source addresses. */
  readonly url: URL;
  readonly tally: AttackTally;
  readonly openVictimTransport: (device: FleetDevice, index: number) => Transport;
  readonly createVictim: (device: FleetDevice, nonces: NonceCounter, transport: Transport) => SimulatedDevice;
}

/** Runs all attackers, each from its own source address, and the victim devices whose envelopes they capture. */
export class AttackCampaign implements Disposable {
  readonly #attackers: AttackerOptions[] = [];
  readonly #victims: SimulatedDevice[] = [];
  readonly #connections: Disposable[] = [];

  constructor(parts: AttackCampaignOptions) {
    for (const [index, { kind }] of parts.attackers.entries()) {
      const reserved = parts.reserved[index];
      if (reserved === undefined) continue;
      const { device, nonces } = reserved;
      const connections = kind === 'flood' ? FLOOD_CONNECTIONS : 1;
      const connection = new HttpConnection(parts.url, {
        localAddress: localAddressOf(index, 'attacker'),
        maxSockets: connections,
      });
      this.#connections.push(connection);
      const captured = kind === 'replay' ? this.#openVictim(parts, index, device, nonces) : undefined;
      const forge = createAttackGenerator(kind, {
        ...{ device, nonces, encoding: parts.encoding },
        captured: () => captured?.next(),
      });
      this.#attackers.push({ kind, forge, connection, tally: parts.tally });
    }
  }

  /** Victims are legitimate devices, so their packs must be acknowledged too. */
  get victims(): readonly SimulatedDevice[] {
    return this.#victims;
  }

  /** Resolves once all in-flight requests have finished after `stop`, or when the run is aborted. */
  async run(stop: AbortSignal, abandon: AbortSignal): Promise<void> {
    await Promise.all([
      ...this.#attackers.map((parts) =>
        parts.kind === 'flood' ? runFlooder(parts, stop, abandon) : runAttacker(parts, stop, abandon),
      ),
      ...this.#victims.map((victim) => runVictim(victim, stop)),
    ]);
  }

  [Symbol.dispose](): void {
    for (const transport of this.#connections) transport[Symbol.dispose]();
  }

  #openVictim(
    parts: AttackCampaignOptions,
    index: number,
    device: FleetDevice,
    nonces: NonceCounter,
  ): CapturedEnvelopes {
    const captured = new CapturedEnvelopes(parts.openVictimTransport(device, index));
    this.#connections.push(captured);
    this.#victims.push(parts.createVictim(device, nonces, captured));
    return captured;
  }
}

async function runVictim(victim: SimulatedDevice, stop: AbortSignal): Promise<void> {
  while (!stop.aborted) {
    victim.report([createRestingSample()]);
    await pause(VICTIM_PERIOD_MS, stop);
  }
}
