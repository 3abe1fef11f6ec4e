import type { StoredChannel } from '../../control/notifications/channels/stored-channel.ts';
import type { Logger } from '../../platform/log/logger.ts';
import { packageLoadersOf } from './channels/channel-packages.ts';
import type { CachedRule } from './directory/registry-cache.ts';
import { formatTimestamp } from './messages/format.ts';
import { warmUpEarthquakeMessages } from './send/earthquake/test-earthquake.ts';
import { createWarmUpTransition } from './warm-up-transition.ts';

/** Loads the locale data and compiles the schema of transitions, which every kind of message needs. */
function warmUpMessages(): void {
  formatTimestamp(Date.now(), { language: 'en', timeZone: 'UTC' }, Date.now());
  createWarmUpTransition({ lat: 0, lon: 0 });
}

/** Every quorum's message can name towns. A rule that this release cannot parse may be a quorum. */
const mayNameTowns = ({ rule }: CachedRule): boolean => rule === undefined || rule.kind === 'quorum';

/**
 * Loads packages and data as soon as a channel or a rule needs them. An installation thus keeps only what it uses in
 * memory, and its first alert waits for none of it.
 */
export class Preloader {
  readonly #log: Logger;
  readonly #warmUpEarthquakes: () => void;
  readonly #started = new Set<() => unknown>();

  constructor(publicUrl: string, log: Logger) {
    this.#log = log;
    this.#warmUpEarthquakes = () => warmUpEarthquakeMessages(publicUrl);
  }

  loadForChannels(channels: Iterable<StoredChannel>): void {
    for (const { disabled, configuration } of channels) {
      if (disabled) continue;
      for (const load of [warmUpMessages, ...packageLoadersOf(configuration)]) void this.#runOnce(load);
    }
  }

  /** @param rules undefined if the rules cannot be read, in which case any alert may arrive */
  loadForRules(rules: Iterable<CachedRule> | undefined): void {
    if (rules === undefined || [...rules].some(mayNameTowns)) void this.#runOnce(this.#warmUpEarthquakes);
  }

  /** A failure must not stop the other channels. The first message that needs the same step tries it again. */
  async #runOnce(load: () => unknown): Promise<void> {
    if (this.#started.has(load)) return;
    this.#started.add(load);
    try {
      await load();
    } catch (error) {
      this.#log.error({ err: error }, 'something that messages need could not be loaded');
    }
  }
}
