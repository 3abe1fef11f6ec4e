import type { FilterableAlert } from '../../core/alerts/alert-filter.ts';
import type { Transition } from '../../contracts/alerts/alert-transition.ts';
import { AlertStreamEntry } from '../../services/broadcaster/stream/alert-entry.ts';
import { ActiveAlerts } from '../../services/broadcaster/stream/active-alerts.ts';
import { AlertReplayBuffer } from '../../services/broadcaster/stream/alert-replay-buffer.ts';
import { AlertViewsByAudience } from '../../services/broadcaster/views/alert-views.ts';
import { EMPTY_REGISTRY_SUBSET } from '../../services/broadcaster/views/registry-lookup.ts';
import { transitionRequest } from '../../testbed/alerts/alert-requests.ts';

const START = { ms: 0, seq: 0 };

/** What of a transition a test is about. */
export interface EntryChanges extends Partial<FilterableAlert> {
  readonly subject?: string;
  readonly version?: number;
  readonly kind?: Transition['kind'];
  readonly life?: number;
}

/** A stream in memory, as the broadcaster has it. */
export class EntryStream {
  window: AlertReplayBuffer;
  readonly all: AlertStreamEntry[] = [];
  #active = new ActiveAlerts();
  readonly #count: number;
  #epochs = 1;

  constructor(count = 1000) {
    this.#count = count;
    this.window = this.#createWindow();
  }

  #createWindow(): AlertReplayBuffer {
    return new AlertReplayBuffer(`epoch-${this.#epochs}`, { count: this.#count, ageMs: Infinity }, START, START);
  }

  append({ life = 1, zones, shaking, ...changes }: EntryChanges = {}): AlertStreamEntry {
    const { transition } = transitionRequest('raised', 0, { status: 'Actual' });
    const complete: Transition = {
      ...transition,
      subject: 'dev-1',
      version: 1,
      alert_id: `${changes.subject ?? 'dev-1'} ${life}`,
      decided_us: this.all.length,
      ...changes,
      evidence: { ...transition.evidence, ...(shaking && { shaking }) },
      ...(zones !== undefined && { zones: [...zones] }),
    };
    const views = new AlertViewsByAudience(complete, JSON.stringify(complete), EMPTY_REGISTRY_SUBSET);
    const at = { ms: this.all.length + 1, seq: 0 };
    const entry = new AlertStreamEntry(this.window.epoch, at, views, this.#active.before(views.full.facts));
    this.#active.apply(views);
    this.window.append(entry);
    this.all.push(entry);
    return entry;
  }

  /** Begins another history. */
  lose(): void {
    this.#epochs += 1;
    this.#active = new ActiveAlerts();
    this.window = this.#createWindow();
  }

  /** What `refresh` answers. */
  isHeard = true;

  async refresh(): Promise<boolean> {
    return Promise.resolve(this.isHeard);
  }
}
