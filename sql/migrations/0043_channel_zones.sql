-- Up Migration

ALTER TABLE channels
  -- Zones whose admins manage the channel; null for a shared channel, which only global admins manage.
  ADD COLUMN zones text[] CHECK (cardinality(zones) > 0),
  -- A zone admin chose the destination of this shared channel. It carries no sign-in links until a global admin confirms it.
  ADD COLUMN needs_review boolean NOT NULL DEFAULT false;

-- The audit log shows who set each destination. A webhook or mailing list that a zone admin created, and that only routes of
-- their zones use, becomes theirs. Any other stays shared, so that no alert goes undelivered after the upgrade.
WITH actors AS (
  SELECT 'operator:' || handle AS name, zones FROM accounts
  UNION ALL
  SELECT 'token:' || t.id, coalesce(t.zones, a.zones) FROM machine_tokens t JOIN accounts a ON a.id = t.account_id
), edits AS (
  SELECT c.id, e.action, actors.zones
  FROM channels c JOIN audit_entries e ON e.subject = 'channel:' || c.id JOIN actors ON actors.name = e.actor
  WHERE c.kind <> 'push' AND actors.zones IS NOT NULL AND e.action IN ('channel.add', 'channel.change')
    -- Matched as text: jsonb rejects some strings that are valid JSON.
    AND e.entry LIKE '%"via":"api"%' AND e.entry ~ '"(host|port|security|user_email|url|emails)"'
    AND NOT EXISTS (SELECT FROM audit_entries later WHERE later.subject = e.subject AND later.action = 'channel.add' AND later.seq > e.seq)
), owners AS (
  SELECT c.id, added.zones FROM edits added JOIN channels c USING (id)
  WHERE added.action = 'channel.add' AND cardinality(added.zones) > 0
    AND (c.kind = 'webhook' OR (c.settings->>'recipients')::int > 0)
    AND NOT EXISTS (SELECT FROM edits other WHERE other.id = c.id AND NOT other.zones @> added.zones)
    AND NOT EXISTS (
      SELECT FROM routes r
      WHERE (r.definition->'channels' ? c.id
          OR EXISTS (SELECT FROM jsonb_array_elements(r.definition->'escalation') step WHERE step->'channels' ? c.id))
        AND (r.reach <@ added.zones OR r.definition->'zones' <@ to_jsonb(added.zones)) IS NOT TRUE)
)
UPDATE channels c SET zones = owners.zones, needs_review = owners.zones IS NULL
FROM (SELECT DISTINCT id FROM edits) edited LEFT JOIN owners USING (id) WHERE c.id = edited.id;

-- Unused sign-in links may have been mailed through such a channel.
DELETE FROM sign_in_links l WHERE EXISTS (
  SELECT FROM deliveries d JOIN channels c ON c.id = d.channel_id
  WHERE d.purpose = 'account' AND d.recipient = 'account:' || l.account_id AND (c.needs_review OR c.zones IS NOT NULL));

-- Down Migration

ALTER TABLE channels DROP COLUMN zones, DROP COLUMN needs_review;
