import type { Transition } from '../../contracts/alerts/alert-transition.ts';
import { transitionRequest } from '../../testbed/alerts/alert-requests.ts';

/** A transition as it went out. */
export function createTransition(
  kind: Transition['kind'],
  { rule, alert, version, atUs }: { rule: string; alert: number; version: number; atUs: number },
): Transition {
  const { transition } = transitionRequest(kind, 0, { rule, at_us: atUs });
  const alertId = `00000000-0000-4000-8000-${String(alert).padStart(12, '0')}`;
  return { ...transition, alert_id: alertId, version, decided_us: atUs };
}
