-- Up Migration

-- An address that the user has entered but not yet confirmed. It is separate from email_sealed and has no hash, so that
-- no release signs in, matches an identity or sends a sign-in link by it.
ALTER TABLE accounts ADD COLUMN pending_email_sealed text;

-- The method of the session that the link opens.
ALTER TABLE sign_in_links ADD COLUMN method text NOT NULL DEFAULT 'link';

ALTER TABLE sessions
  -- password, link, reset or provider; null if an earlier release opened the session.
  ADD COLUMN method text,
  -- Refreshing does not extend the session beyond this time; null for no limit.
  ADD COLUMN max_expires_at timestamptz;

-- Earlier releases did not record which sessions came from a provider, so limit all that may have.
UPDATE sessions SET max_expires_at = now() + interval '12 hours'
WHERE client = 'browser' AND account_id IN (SELECT account_id FROM account_identities);

-- Down Migration

ALTER TABLE sessions DROP COLUMN max_expires_at, DROP COLUMN method;
ALTER TABLE sign_in_links DROP COLUMN method;
ALTER TABLE accounts DROP COLUMN pending_email_sealed;
