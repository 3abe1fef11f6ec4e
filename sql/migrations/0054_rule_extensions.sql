-- Up Migration

-- Release 0.2.0 disables a rule whose definition has an unknown field, so later fields are stored beside it.
ALTER TABLE rules ADD COLUMN extensions jsonb NOT NULL DEFAULT '{}';
ALTER TABLE rules ALTER COLUMN extensions DROP DEFAULT;

-- Those of the definition in `rule`. Null if release 0.2.0 stored the alert.
ALTER TABLE alerts ADD COLUMN rule_extensions jsonb;

-- Release 0.2.0 writes no extensions. Its edits, mutes and switches keep those of the previous version, unless the rule
-- changes its kind or loses the wave that they depend on.
CREATE FUNCTION inherit_rule_extensions() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  NEW.extensions := coalesce((
    SELECT extensions FROM rules
    WHERE id = NEW.id AND version = NEW.version - 1 AND kind = NEW.kind
      AND (definition ? 'wave') = (NEW.definition ? 'wave')), '{}');
  RETURN NEW;
END $$;

CREATE TRIGGER inherit_extensions BEFORE INSERT ON rules
  FOR EACH ROW WHEN (NEW.extensions IS NULL) EXECUTE FUNCTION inherit_rule_extensions();

-- Down Migration

DROP TRIGGER inherit_extensions ON rules;
DROP FUNCTION inherit_rule_extensions();
ALTER TABLE alerts DROP COLUMN rule_extensions;
ALTER TABLE rules DROP COLUMN extensions;
