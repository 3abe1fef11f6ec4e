import type { BacktestAlert } from '../../../contracts/api/jobs.ts';
import type { Texts } from '../../i18n/en.ts';

const MAX_NAMED = 5;

/** A backtest counts the time without readings from before the rule was enabled, but the rule itself does not. */
export function describeStaleBacktest(
  alerts: readonly Pick<BacktestAlert, 'device' | 'ended_at'>[],
  t: Texts['rule'],
  nameOf: (device: string) => string,
): string {
  const stale = alerts.flatMap(({ device, ended_at: endedAt }) => (endedAt === null ? (device ?? []) : [])).map(nameOf);
  if (stale.length === 0) return t.staleStartsWhenEnabled;
  const names = stale.length > MAX_NAMED ? [...stale.slice(0, MAX_NAMED), '…'] : stale;
  return `${t.alreadyStale(names.join(', '))} ${t.staleStartsWhenEnabled}`;
}
