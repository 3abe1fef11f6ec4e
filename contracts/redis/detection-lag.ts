/**
 * What a worker says of detection in one shard: how old the oldest entry is that rules have not seen, in milliseconds, and its id.
 * While one waits, also which part of the time rules have worked, and the microseconds that a pack of a device takes them, where
 * that is much.
 *
 *     812 1797612336155-0 0.97 71000:station-3 2400:station-9
 *     0                      there is none
 */
export interface DetectionLag {
  readonly ms: number;
  /** Which one it is, while it is the same: nothing goes on. */
  readonly oldest: string | undefined;
  /** Of the last moment, 0 to 1. */
  readonly busy: number;
  /** Microseconds by device. */
  readonly packUs: ReadonlyMap<string, number>;
}

export type RuleWork = Pick<DetectionLag, 'busy' | 'packUs'>;

/** Ids of devices have no spaces. */
export function formatRuleWork({ busy, packUs }: RuleWork): string {
  return [busy.toFixed(2), ...[...packUs].map(([device, us]) => `${Math.round(us)}:${device}`)].join(' ');
}

export function parseDetectionLag(text: string): DetectionLag {
  const [ms, oldest, busy = 0, ...packUs] = text.split(' ');
  return {
    ms: Number(ms),
    oldest,
    busy: Number(busy),
    packUs: new Map(
      packUs.map((pair) => {
        const colon = pair.indexOf(':');
        return [pair.slice(colon + 1), Number(pair.slice(0, colon))];
      }),
    ),
  };
}
