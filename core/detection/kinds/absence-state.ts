/** The state of an absence rule. With `per_metric`, a device has one alert, which lasts while any probe is silent. */
import type { AbsenceRule } from '../rules/rule.ts';
import type { ReadingDelay } from './reading-delay.ts';

export interface AbsenceState {
  readonly kind: 'absence';
  readonly raised: boolean;
  /** Arrival time of the newest reading, Unix microseconds by the server's clock; undefined before the first. */
  readonly heardUs?: number | undefined;
  /** Arrival of the device's last message, if `heardUs` is only when the rule began to apply to it, or a backlog. */
  readonly lastSeenUs?: number | undefined;
  /** The last reading received, for the alert's evidence. */
  readonly last?: { readonly metric: string; readonly timeUs: number; readonly value: number } | undefined;
  /** With `per_metric`. The other fields still describe the whole device. */
  readonly probes?: readonly ProbeState[] | undefined;
  /** For an offline switch: the silence after which the device is stale. */
  readonly staleAfterUs?: number | undefined;
  /** For an offline switch: when the device last returned from an outage, or was enabled. */
  readonly resumedUs?: number | undefined;
  /** For an offline switch: the alert is about the device as a whole. */
  readonly isOffline?: boolean | undefined;
  /** For an offline switch: how old the device's readings are on arrival. */
  readonly delay?: ReadingDelay | undefined;
}

/** Moves the deadline for the next message after `heardUs`. */
export type PostponeDeadline = (heardUs: number, deadlineUs: number) => number;

export interface ProbeState extends Pick<AbsenceState, 'lastSeenUs' | 'last'> {
  readonly metric: string;
  readonly heardUs: number;
  /** The alert names this probe. */
  readonly isSilent?: boolean | undefined;
}

export const isRemovedProbe = (rule: AbsenceRule, device: string, metric: string): boolean =>
  rule.removed_probes?.includes(`${device}/${metric}`) === true;

/** Longest silent first. Undefined if the rule watches the device as a whole. */
export const watchedProbes = (rule: AbsenceRule, device: string, { probes }: AbsenceState) =>
  rule.per_metric
    ? probes
        ?.filter(({ metric }) => rule.scope.metrics.includes(metric) && !isRemovedProbe(rule, device, metric))
        .sort((a, b) => a.heardUs - b.heardUs)
    : undefined;

/** Whether the alert names only probes that the rule no longer watches. */
export const namesOnlyRemovedProbes = (rule: AbsenceRule, device: string, state: AbsenceState): boolean =>
  state.raised &&
  state.probes?.some(({ isSilent }) => isSilent) === true &&
  watchedProbes(rule, device, state)?.some(({ isSilent }) => isSilent) === false;

/** Starts counting for the metrics without a reading. Returns `state` itself if there are none. */
export function withProbes<State extends AbsenceState>(
  state: State,
  metrics: string[],
  start: Omit<ProbeState, 'metric'>,
): State {
  const { probes, raised: isSilent, heardUs = start.heardUs, lastSeenUs } = state;
  // A silence of the whole device is one of each probe.
  const since = probes ? start : { heardUs, lastSeenUs, isSilent };
  const added = metrics.flatMap((metric) =>
    probes?.some((each) => each.metric === metric) ? [] : { metric, ...since },
  );
  return added.length === 0 ? state : { ...state, probes: [...(probes ?? []), ...added] };
}
