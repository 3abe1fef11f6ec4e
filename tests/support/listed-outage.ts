import type { AlertOutage } from '../../contracts/api/alert-causes.ts';

const BEGAN_AT = '2027-01-05T02:10:00.000Z';

/** A site's outage, as the list of alerts has it. */
export const OUTAGE: AlertOutage = {
  id: 'outage',
  state: 'active',
  cause: 'site',
  subject: { id: 'north', name: 'North' },
  began_at: BEGAN_AT,
  recovered_at: null,
  ended_at: null,
  counts: { total: 30, back: 0, offline: 30, not_due: 0, unwatched: 0 },
  devices: ['Freezer 1', 'Freezer 2', 'Gate', 'Tank'].map((name) => ({
    id: name,
    name,
    state: 'offline',
    silent_since: BEGAN_AT,
    back_at: null,
  })),
  acknowledged: null,
};
