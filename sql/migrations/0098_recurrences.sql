-- Up Migration

-- Null on a recurrence's first alert, whose id is the `recurrence_id` of the others, and on an alert that became a new alarm.
ALTER TABLE alerts ADD COLUMN recurrence_id uuid, ADD COLUMN crossing integer,
  -- Of a crossing that recovered: when the recurrence ends, unless another crossing follows.
  ADD COLUMN settles_at timestamptz,
  -- {by, at_us, until_us?}. On an active crossing, `until_us` is at most its raise plus the window.
  -- The newest crossing has the acknowledgement of the recurrence, also between crossings.
  ADD COLUMN incident_acknowledged jsonb;

-- Both are empty at first, so each costs one scan of the table and no sort.
CREATE INDEX alerts_recurrence ON alerts (recurrence_id, crossing) WHERE recurrence_id IS NOT NULL;
CREATE INDEX alerts_unsettled ON alerts (settles_at) WHERE settles_at IS NOT NULL;

-- Down Migration

DROP INDEX alerts_recurrence, alerts_unsettled;
ALTER TABLE alerts DROP COLUMN recurrence_id, DROP COLUMN crossing, DROP COLUMN settles_at, DROP COLUMN incident_acknowledged;
