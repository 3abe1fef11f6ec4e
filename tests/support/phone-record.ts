import assert from 'node:assert/strict';
import { TUNES } from '../../console/resident/live/sounds.ts';

export interface ShownNotification {
  readonly title: string;
  readonly body: string;
  readonly requireInteraction: boolean;
  readonly isSilent: boolean;
}

/** `atMs` is the server's time, whatever the phone's clock says. A sound is known by its length in `seconds`. */
export type PhoneEvent = { readonly atMs: number } & (
  | { readonly kind: 'screen'; readonly text: string; readonly isWarning: boolean; readonly timer?: string }
  | { readonly kind: 'sound'; readonly seconds: number; readonly isLooping: boolean }
  | { readonly kind: 'silence'; readonly seconds: number }
  | { readonly kind: 'speech'; readonly text: string }
  | ({ readonly kind: 'push' } & ShownNotification)
  | { readonly kind: 'version'; readonly publishedMs: number }
  | { readonly kind: 'hello'; readonly handshakeMs: number }
);

export type Screen = Extract<PhoneEvent, { kind: 'screen' }>;

/** The error of a clock that is set by the `Date` header. */
const HEADER_ERROR_MS = 1000;

export function nameSound({ seconds }: { readonly seconds: number }): string {
  const tune = Object.entries(TUNES).find(
    ([, { notes }]) => Math.abs(notes.reduce((sum, note) => sum + note.seconds, 0) - seconds) < 0.01,
  );
  return tune?.[0] ?? assert.fail(`no sound lasts ${seconds} s`);
}

/** All that one phone has shown, played, said and received, in order. */
export class PhoneRecord {
  readonly name: string;
  readonly events: PhoneEvent[] = [];

  constructor(name: string) {
    this.name = name;
  }

  add(event: PhoneEvent): void {
    this.events.push(event);
  }

  all<Kind extends PhoneEvent['kind']>(kind: Kind) {
    return this.events.filter((event): event is Extract<PhoneEvent, { kind: Kind }> => event.kind === kind);
  }

  get screen(): Screen | undefined {
    return this.all('screen').at(-1);
  }

  /** How wrong the page's idea of the server's time may have been. It grows with the load of the machine. */
  get clockErrorMs(): number {
    return Math.max(HEADER_ERROR_MS, ...this.all('hello').map(({ handshakeMs }) => handshakeMs));
  }

  /** When the newest version that the phone had received by then was published. */
  knownMs(atMs = Infinity): number {
    return Math.max(0, ...this.all('version').map((each) => (each.atMs <= atMs ? each.publishedMs : 0)));
  }

  /** One line for each event, in seconds after `originMs`. Screens that differ only in their countdown share a line. */
  describe(originMs: number): string {
    const lines = [`${this.name}:`];
    let counting: string | undefined;
    for (const event of this.events.toSorted((a, b) => a.atMs - b.atMs)) {
      const text = describeEvent(event);
      if (text === undefined || event.atMs < originMs || lines.at(-1)?.endsWith(text) === true) continue;
      const seconds = event.kind === 'screen' ? /^\d+/.exec(event.timer ?? '')?.[0] : undefined;
      const pattern = seconds === undefined ? undefined : text.replace(/\d+ s/, '');
      if (pattern !== undefined && pattern === counting) lines.push(`${lines.pop()} > ${seconds}`);
      else lines.push(`${((event.atMs - originMs) / 1000).toFixed(1).padStart(7)} ${text}`);
      counting = pattern;
    }
    return lines.join('\n');
  }
}

function describeEvent(event: PhoneEvent): string | undefined {
  if (event.kind === 'screen') return `${event.isWarning ? 'warning' : 'page'}: ${event.text.slice(0, 300)}`;
  if (event.kind === 'sound') return `sound: ${nameSound(event)} starts${event.isLooping ? ', in a loop' : ''}`;
  if (event.kind === 'silence') return `sound: ${nameSound(event)} stops`;
  if (event.kind === 'speech') return `voice: ${event.text}`;
  if (event.kind !== 'push') return undefined;
  const manner = event.isSilent ? ', silent' : event.requireInteraction ? ', urgent' : '';
  return `push${manner}: ${event.title} | ${event.body}`;
}
