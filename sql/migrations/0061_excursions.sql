-- The start, end and peak of a single-device alert, as measured in the stored readings, and when to measure them next
-- (null once they are final). The default makes the worker measure the alerts of earlier releases too.
ALTER TABLE alerts ADD COLUMN excursion jsonb, ADD COLUMN excursion_due_at timestamptz DEFAULT now();
CREATE INDEX alerts_excursion_due ON alerts (excursion_due_at) WHERE excursion_due_at IS NOT NULL;
