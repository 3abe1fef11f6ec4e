import type { Drill } from '../../../contracts/api/drills.ts';

/** Whether the drill was cancelled before it started. */
export function isDrillCancelled({ state, starts_at: startsAt, ends_at: endsAt }: Drill): boolean {
  return state === 'over' && startsAt === endsAt;
}
