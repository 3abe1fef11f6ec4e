-- Health looks up the last email to each account since its address changed. Null: not changed since this migration.
ALTER TABLE accounts ADD COLUMN email_changed_at timestamptz;

CREATE INDEX deliveries_last_result ON deliveries (recipient, channel_id, done_at DESC)
  WHERE state IN ('delivered', 'failed') AND recipient LIKE 'account:%';
