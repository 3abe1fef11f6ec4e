-- Up Migration

-- The newest version of each rule. `definition` is the whole rule. Filter on `stored_definition`, which may lack the
-- extensions: a filter on `definition` merges every version, and takes ten times as long.
CREATE VIEW current_rules AS
SELECT id, version, kind, enabled, created_at, registry_version, definition AS stored_definition, extensions,
  definition || (
    SELECT coalesce(jsonb_object_agg(key, value), '{}') FROM jsonb_each(extensions)
    WHERE key = ANY('{intensity_levels,strong_motion,adaptive,or_below,per_metric,removed_probes,sends_changes}')
  ) AS definition
FROM rules r WHERE NOT EXISTS (SELECT FROM rules newer WHERE newer.id = r.id AND newer.version > r.version);

-- Down Migration

DROP VIEW current_rules;
