import type { SimulatedDevice } from '../device/simulated-device.ts';
import type { EnvelopeEncoding } from '../envelope/encoding.ts';
import type { SignedEnvelope } from '../envelope/envelope.ts';
import type { FleetDevice } from '../fleet/fleet-device.ts';
import type { NonceCounter } from '../fleet/nonce-counter.ts';
import { abortableSleep } from '../pause.ts';
import { HttpConnection } from '../transport/http-connection.ts';
import { localAddressOf } from '../transport/local-address.ts';
import type { Transport, DeliveryResult } from '../transport/transport.ts';
import { createAttackGenerator } from './attack-generators.ts';
import type { AttackKind } from './attack-kind.ts';
import type { AttackCounters } from './attack-tally.ts';
import type { AttackGenerator } from './attack-request.ts';
import { sendAttack } from './attempt.ts';
import { RateLimitVerifier } from './rate-limit-verifier.ts';
import type { PlannedAttacker } from './plan-attackers.ts';
import { ACCEPTED_OUTCOME } from './required-outcome.ts';
import { createRestingSample } from './resting-pack.ts';

interface AttackerOptions {
  readonly kind: AttackKind;
  readonly forge: AttackGenerator;
  readonly connection: HttpConnection;
  readonly tally: AttackCounters;
}

/** Well below the device rate limit, which attacks also consume: a 429 must not mask the expected response. */
const PERIOD_MS = 200;

async function attackOnce({ kind, forge, connection, tally }: AttackerOptions, abandon: AbortSignal): Promise<void> {
  const attack = forge();
  const attempted = attack === undefined ? undefined : await sendAttack(connection, attack, abandon);
  if (attack !== undefined && attempted !== undefined) tally.record(kind, attempted.outcome, attack.required);
}

/** Sends attack requests sequentially at a fixed interval until stopped. */
async function runAttacker(parts: AttackerOptions, stop: AbortSignal, abandon: AbortSignal): Promise<void> {
  // Stagger the attackers' start times.
  await abortableSleep(Math.random() * PERIOD_MS, stop);
  while (!stop.aborted) {
    await attackOnce(parts, abandon);
    await abortableSleep(PERIOD_MS, stop);
  }
}

const FLOOD_CONNECTIONS = 16;
/** A burst ends after this many rejections; the flooder then pauses so that the rate limit refills. */
const MAX_BURST_REJECTIONS = 50;
const MAX_BURST_MS = 2000;
const BETWEEN_BURSTS_MS = 4000;

/** Sends bursts at full speed over many connections from one source address. */
async function runFlooder(parts: AttackerOptions, stop: AbortSignal, abandon: AbortSignal): Promise<void> {
  const allowance = new RateLimitVerifier(performance.now());
  while (!stop.aborted) {
    const burst = new Burst(stop);
    const lanes = Array.from({ length: FLOOD_CONNECTIONS }, () => runLane(parts, allowance, burst, abandon));
    await Promise.all(lanes);
    await abortableSleep(BETWEEN_BURSTS_MS, stop);
  }
  const excess = allowance.excess(performance.now());
  if (excess > 0) parts.tally.recordOverLimit(parts.kind, excess);
}

class Burst {
  rejections = 0;
  readonly #startedMs = performance.now();
  readonly #stop: AbortSignal;

  constructor(stop: AbortSignal) {
    this.#stop = stop;
  }

  get isOver(): boolean {
    const isLong = performance.now() - this.#startedMs > MAX_BURST_MS;
    return this.#stop.aborted || isLong || this.rejections >= MAX_BURST_REJECTIONS;
  }
}

async function runLane(
  { kind, forge, connection, tally }: AttackerOptions,
  allowance: RateLimitVerifier,
  burst: Burst,
  abandon: AbortSignal,
): Promise<void> {
  while (!burst.isOver) {
    const attack = forge();
    const attempted = attack === undefined ? undefined : await sendAttack(connection, attack, abandon);
    if (attack === undefined || attempted === undefined) return;
    if (attempted.outcome.code === ACCEPTED_OUTCOME.code) allowance.recordAccepted();
    else burst.rejections += 1;
    allowance.recordPolicy(attempted.reply?.rateLimitPolicy);
    tally.record(kind, attempted.outcome, attack.required);
  }
}

const MAX_CAPTURED = 32;
/** Well inside the freshness window, so that replay is the only reason to reject a captured envelope. */
const MAX_AGE_S = 60;

/** Wraps a victim's transport and captures its recently acknowledged envelopes for replay. */
class CapturedEnvelopes implements Transport {
  readonly #transport: Transport;
  readonly #captured: SignedEnvelope[] = [];
  #cursor = 0;

  constructor(transport: Transport) {
    this.#transport = transport;
  }

  get repeats(): boolean {
    return this.#transport.repeats;
  }

  async deliver(envelope: SignedEnvelope, signal: AbortSignal): Promise<DeliveryResult> {
    const delivery = await this.#transport.deliver(envelope, signal);
    if (delivery.kind === 'accepted') {
      this.#captured.push(envelope);
      if (this.#captured.length > MAX_CAPTURED) this.#captured.shift();
    }
    return delivery;
  }

  /** Returns the captured envelopes round-robin. */
  next(): SignedEnvelope | undefined {
    const since = Date.now() / 1000 - MAX_AGE_S;
    const usable = this.#captured.filter(({ createdS }) => createdS > since);
    this.#cursor += 1;
    return usable[this.#cursor % usable.length];
  }

  [Symbol.dispose](): void {
    this.#transport[Symbol.dispose]();
  }
}

const VICTIM_PERIOD_MS = 1000;

export interface AttackCampaignOptions {
  readonly attackers: readonly PlannedAttacker[];
  /** Each attacker's reserved device and nonce counter. */
  readonly reserved: readonly { readonly device: FleetDevice; readonly nonces: NonceCounter }[];
  readonly encoding: EnvelopeEncoding;
  /** Ingest URL. Attackers always use HTTP, because an MQTT broker would hide their source addresses. */
  readonly url: URL;
  readonly tally: AttackCounters;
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
        device,
        nonces,
        encoding: parts.encoding,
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
    // A replay needs an acknowledged envelope, which a slow server may give only after the end of a short run.
    await Promise.all(this.#victims.map((victim) => victim.idle()));
    for (const parts of this.#attackers) if (parts.kind === 'replay') await attackOnce(parts, abandon);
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
    await abortableSleep(VICTIM_PERIOD_MS, stop);
  }
}
