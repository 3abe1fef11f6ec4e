-- Up Migration

ALTER TABLE channels DROP CONSTRAINT channels_kind_check;

-- Down Migration

-- Fails while a channel is stored under another kind. SQL cannot convert it, because its secrets are encrypted.
ALTER TABLE channels ADD CONSTRAINT channels_kind_check CHECK (kind IN ('email', 'webhook', 'push'));
