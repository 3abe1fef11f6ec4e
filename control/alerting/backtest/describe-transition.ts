import { leastSeriousStatus, type CapStatus, type Evidence, type Severity } from '../../../core/alerts/alert.ts';
import type { ReplayDevice, ReplayTransition } from '../../../core/detection/engine/detection-replay.ts';

/** An alert transition in a backtest result. Times are ISO 8601. */
export interface BacktestTransition {
  /** Event time. */
  readonly at: string;
  /** When the platform would have published the transition. */
  readonly decided_at: string;
  readonly kind: string;
  readonly rule: string;
  readonly rule_kind: string;
  readonly subject: string;
  readonly severity: Severity;
  readonly status: CapStatus;
  readonly position: { readonly lat: number; readonly lon: number } | null;
  readonly evidence: Evidence;
  /** Set if the alert had already ended when its readings arrived. */
  readonly past?: true;
  /** Set if the alert began before the period, whose start is then given as its time. */
  readonly already_active?: true;
}

/** Converts a transition for output. Returns undefined for trigger rules, which raise no alerts themselves. */
export function toBacktestTransition(
  { nowUs, rule, ...rest }: ReplayTransition,
  devices: ReadonlyMap<string, ReplayDevice>,
): BacktestTransition | undefined {
  if ('emits' in rule && rule.emits === 'trigger') return undefined;
  const { transition } = rest;
  const { kind, atUs, severity, evidence } = transition;
  const device = 'device' in rest ? devices.get(rest.device) : undefined;
  const position = transition.position ?? device?.position;
  return {
    at: isoTime(atUs),
    decided_at: isoTime(nowUs),
    kind,
    rule: rule.id,
    rule_kind: rule.kind,
    subject: 'device' in rest ? rest.device : rest.transition.subject,
    severity,
    status: transition.status ?? leastSeriousStatus(rule.status, device?.status ?? 'Actual'),
    position: position === undefined ? null : { lat: position.lat, lon: position.lon },
    evidence,
  };
}

export function isoTime(unixUs: number): string {
  return new Date(Math.floor(unixUs / 1000)).toISOString();
}
