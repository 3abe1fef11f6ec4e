-- Up Migration

ALTER TABLE track_record_settings ADD COLUMN left_out jsonb;

-- Down Migration

INSERT INTO track_record SELECT '9999-01-01T00:00Z', NULL, left_out || jsonb_build_object('url', catalogue->'url'), false, false
FROM track_record_settings WHERE left_out IS NOT NULL AND NOT EXISTS (SELECT FROM track_record WHERE at = '9999-01-01T00:00Z');
ALTER TABLE track_record_settings DROP COLUMN left_out;
