/**
 * Knows which of a broker's retained messages a later message has superseded. MQTT 3.1.1 does not say whether a live
 * message was retained, so after each change of an on/off value, the gateway asks the broker for that topic's copy.
 */
import { z } from 'zod';
import type { DecodeResult } from '../sources/decoder.ts';
import { isState } from '../sources/judge-retained.ts';
import { fingerprint } from '../sources/names.ts';
import type { InputMessage } from './input.ts';

const MAX_TOPICS = 12_000;

export const retainedCopiesSchema = z.array(
  z.tuple([z.string(), z.object({ payload: z.string(), isSuperseded: z.boolean() })]),
);
export type SavedCopies = z.output<typeof retainedCopiesSchema>;
type Copy = SavedCopies[number][1];

/** What a topic has carried on this connection. Payloads are fingerprints. */
interface LiveTopic {
  payload: string;
  states: string;
  /** A state is a number, whose last value the gateway keeps nowhere else. */
  hasNumber?: boolean;
  /** The payloads that the broker had queued. Undefined once the gateway has caught up. */
  queued: Set<string> | undefined;
}

export class RetainedCopies {
  /** Of the topics with on/off values. A copy that equals the last live message is listed only if it has a number. */
  readonly #copies: Map<string, Copy>;
  readonly #live = new Map<string, LiveTopic>();
  readonly #unchecked = new Set<string>();
  #isUnsaved = false;

  constructor(saved: SavedCopies = []) {
    this.#copies = new Map(saved);
  }

  /** `superseded`: it says nothing new. `known`: it has been read before. Undefined for a live message. */
  inspect({ topic = '', payload: bytes, retained }: InputMessage): 'superseded' | 'known' | 'new' | undefined {
    if (retained !== true) return undefined;
    const payload = fingerprint(bytes);
    const live = this.#live.get(topic);
    const known = this.#copies.get(topic);
    const isKnown = known?.payload === payload;
    // A broker queues no message with QoS 0, so a copy that was not in its queue may be the newest.
    if (live !== undefined && (isKnown || (live.queued?.has(payload) ?? true))) {
      const isSuperseded = payload !== live.payload;
      this.#set(topic, isSuperseded || live.hasNumber === true ? { payload, isSuperseded } : undefined);
      return 'superseded';
    }
    if (!isKnown) return 'new';
    return known.isSuperseded ? 'superseded' : 'known';
  }

  record({ topic, payload, retained, isBacklog }: InputMessage, result: DecodeResult): void {
    if (topic === undefined) return;
    if (retained === true) {
      if (result.retainedStates !== undefined) this.#set(topic, { payload: fingerprint(payload), isSuperseded: false });
      return;
    }
    const readings = result.readings.filter(isState);
    const states = readings.map(({ metric, value }) => `${metric}=${value}`);
    const known = this.#live.get(topic);
    if (known === undefined && (states.length === 0 || this.#live.size >= MAX_TOPICS)) return;
    const live: LiveTopic = known ?? { payload: '', states: '', queued: new Set<string>() };
    live.payload = fingerprint(payload);
    live.queued = isBacklog === true ? live.queued?.add(live.payload) : undefined;
    if (states.length > 0 && states.join() !== live.states) {
      live.states = states.join();
      live.hasNumber = readings.some(({ value }) => typeof value === 'number');
      this.#unchecked.add(topic);
    }
    this.#live.set(topic, live);
  }

  /** The topics whose copy the broker should send again. Call only when its queue has been delivered. */
  takeUnchecked(): string[] {
    const topics = [...this.#unchecked];
    this.#unchecked.clear();
    for (const live of topics.flatMap((topic) => this.#live.get(topic) ?? [])) live.queued = undefined;
    return topics;
  }

  /** What these topics have carried so far came from hardware that has been replaced. */
  supersede(topics: readonly string[]): void {
    for (const topic of topics) {
      const payload = (this.#copies.get(topic) ?? this.#live.get(topic))?.payload;
      if (payload !== undefined) this.#set(topic, { payload, isSuperseded: true });
    }
  }

  /** Messages may have been missed. */
  reconnect(): void {
    this.#live.clear();
    this.#unchecked.clear();
  }

  /** Undefined if nothing has changed since the last call. */
  takeUnsaved(): SavedCopies | undefined {
    const isUnsaved = this.#isUnsaved;
    this.#isUnsaved = false;
    return isUnsaved ? [...this.#copies] : undefined;
  }

  #set(topic: string, copy: Copy | undefined): void {
    if (JSON.stringify(copy) === JSON.stringify(this.#copies.get(topic))) return;
    this.#copies.delete(topic);
    if (copy !== undefined && this.#copies.size < MAX_TOPICS) this.#copies.set(topic, copy);
    this.#isUnsaved = true;
  }
}
