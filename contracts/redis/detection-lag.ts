/**
 * Detection lag of one shard, as a worker reports it: the age in milliseconds of the oldest unevaluated entry, and its
 * id. While there is a backlog, the rule engine's utilisation follows, then the microseconds per pack of each expensive
 * device.
 *
 * `812 1797612336155-0 0.97 71000:station-3 2400:station-9`, or `0` without a backlog.
 */
export interface DetectionLag {
  readonly ms: number;
  /** Id of the oldest unevaluated entry. If it does not change, detection is stalled. */
  readonly oldest: string | undefined;
  /** Recent utilisation of the rule engine, 0 to 1. */
  readonly busy: number;
  /** Rule evaluation time per pack in microseconds, keyed by device id. */
  readonly packUs: ReadonlyMap<string, number>;
}

export type RuleEngineLoad = Pick<DetectionLag, 'busy' | 'packUs'>;

/** Space-separated; device ids cannot contain spaces. */
export function serialiseRuleEngineLoad({ busy, packUs }: RuleEngineLoad): string {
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
