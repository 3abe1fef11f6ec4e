import type { SecurityEvent } from '../../../contracts/redis/security-event.ts';
import { HOUR_US } from '../../../core/time/units.ts';
import { nameBasedUuid } from '../../../platform/crypto/name-based-uuid.ts';
import { appendSecurityEvents } from '../../../platform/redis/append-security-events.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

/** A position reported by a fixed device that is far from its registered location. */
export interface MovedDevicePosition {
  readonly device: string;
  readonly timeUs: number;
  readonly receivedUs: number;
  readonly distanceM: number;
}

/** Cache limit; each entry takes about 100 bytes. */
const MAX_CACHED_DEVICES = 100_000;

/**
 * Emits a `position-moved` security event at most once per device and hour. The event id is derived from both, so that
 * redeliveries and other workers produce the same event.
 */
export class MovedDeviceReporter {
  readonly #redis: Redis;
  readonly #log: Logger;
  /** The last reported hour per device. Only saves stream writes; the event id does the deduplication. */
  readonly #reported = new Map<string, number>();

  constructor(redis: Redis, log: Logger) {
    this.#redis = redis;
    this.#log = log;
  }

  /**
   * Never rejects, because stored packs must be acknowledged even when Redis is full. A failed report is repeated with
   * the device's next position.
   */
  async report(positions: readonly MovedDevicePosition[]): Promise<void> {
    const fresh = positions.filter((position) => this.#reported.get(position.device) !== hourOf(position));
    try {
      await appendSecurityEvents(this.#redis, fresh.map(eventOf));
    } catch (error) {
      this.#log.warn({ err: error, devices: fresh.length }, 'failed to report moved devices');
      return;
    }
    if (this.#reported.size > MAX_CACHED_DEVICES) this.#reported.clear();
    for (const position of fresh) this.#reported.set(position.device, hourOf(position));
  }
}

/** Uses the arrival time, so that a device cannot generate extra events by forging timestamps. */
function hourOf({ receivedUs }: MovedDevicePosition): number {
  return Math.floor(receivedUs / HOUR_US);
}

function eventOf(position: MovedDevicePosition): SecurityEvent {
  return {
    id: nameBasedUuid(`position-moved\n${position.device}\n${hourOf(position)}`),
    at_ms: Math.max(0, Math.floor(position.timeUs / 1000)),
    kind: 'position-moved',
    device: position.device,
    address: null,
    code: null,
    actor: 'worker',
    detail: { distance_m: Math.round(position.distanceM) },
  };
}
