-- Up Migration

-- The demo's lifecycle. No row means it was never installed; the row outlives removal so that the choice is remembered.
CREATE TABLE demo (
  singleton boolean PRIMARY KEY DEFAULT true CHECK (singleton),
  state text NOT NULL CHECK (state IN ('installed', 'removing', 'removed')),
  -- Only data newer than this is capped, so an upgrade deletes nothing that an earlier release stored.
  state_changed_at timestamptz NOT NULL DEFAULT now(),
  -- Last start of the simulator.
  started_at timestamptz
);

-- The demo's manifest: nothing outside these two tables is ever treated as demo data.
CREATE TABLE demo_devices (
  device_id text PRIMARY KEY REFERENCES devices ON DELETE CASCADE
);

CREATE TABLE demo_rules (
  rule_id text PRIMARY KEY,
  -- As installed. A rule that differs has been edited and belongs to the user.
  definition jsonb NOT NULL
);

-- Down Migration

DROP TABLE demo_rules, demo_devices, demo;
