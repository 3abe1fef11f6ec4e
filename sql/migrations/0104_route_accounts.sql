-- Up Migration

-- The accounts that were made for an email address in a notification route. A row is deleted when an admin chooses the
-- account's zones.
CREATE TABLE route_accounts (
  account_id text PRIMARY KEY REFERENCES accounts ON DELETE CASCADE,
  -- False for an account from an earlier release, which got the zones of the route's author.
  follows_routes boolean NOT NULL
);

-- The console added such an account as a viewer with an address, without an invitation. Where the audit log no longer
-- says how an account was added, every viewer with an address may be one. Entries are matched as text, because
-- PostgreSQL rejects some of the escapes that JSON allows in a name.
INSERT INTO route_accounts (account_id, follows_routes)
SELECT a.id, false FROM accounts a, LATERAL (
  SELECT
    bool_or(is_signed_in AND fields LIKE '%"role":"viewer"%' AND fields NOT LIKE '%"invitation":%')
      FILTER (WHERE action = 'account.add') AS is_from_console,
    bool_or(fields LIKE '%"zones":%') FILTER (WHERE action = 'account.change') AS has_chosen_zones
  FROM (
    SELECT action, actor LIKE 'operator:%' AND entry LIKE '%"via":"api"%' AS is_signed_in,
      split_part(entry, '"after":', 2) AS fields
    FROM audit_entries
    WHERE subject = 'account:' || a.handle AND action IN ('account.add', 'account.change')) entries) history
WHERE coalesce(is_from_console, a.role = 'viewer' AND a.email_hash IS NOT NULL) AND has_chosen_zones IS NOT TRUE;

-- Down Migration

DROP TABLE route_accounts;
