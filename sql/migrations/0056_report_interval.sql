-- How often the device is expected to report; it is offline after three intervals. Null: learned from its messages.
ALTER TABLE devices ADD COLUMN report_interval_s integer CHECK (report_interval_s > 0);
