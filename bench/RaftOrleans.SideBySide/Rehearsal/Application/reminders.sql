-- The statements of Orleans' ADO.NET reminders, in addition to eng/sql/orleans-postgresql.sql.
CREATE TABLE reminder (
    service_id text NOT NULL,
    grain_id text NOT NULL,
    name text NOT NULL,
    starts_at timestamptz NOT NULL,
    period_ms bigint NOT NULL,
    hash integer NOT NULL,
    version integer NOT NULL DEFAULT 0,
    PRIMARY KEY (service_id, grain_id, name)
);

INSERT INTO OrleansQuery (QueryKey, QueryText)
SELECT key, '
    SELECT grain_id AS GrainId, name AS ReminderName, starts_at AS StartTime, period_ms AS Period, version AS Version
    FROM reminder WHERE service_id = @ServiceId AND ' || condition
FROM (VALUES
    ('ReadReminderRowsKey', 'grain_id = @GrainId'),
    ('ReadReminderRowKey', 'grain_id = @GrainId AND name = @ReminderName'),
    ('ReadRangeRows1Key', 'hash > @BeginHash AND hash <= @EndHash'),
    ('ReadRangeRows2Key', '(hash > @BeginHash OR hash <= @EndHash)')) AS reads (key, condition);

INSERT INTO OrleansQuery (QueryKey, QueryText) VALUES

('UpsertReminderRowKey', '
    INSERT INTO reminder VALUES (@ServiceId, @GrainId, @ReminderName, @StartTime, @Period, @GrainHash)
    ON CONFLICT (service_id, grain_id, name) DO UPDATE SET starts_at = @StartTime, period_ms = @Period, version = reminder.version + 1
    RETURNING version AS Version'),

('DeleteReminderRowKey', '
    WITH gone AS (
        DELETE FROM reminder WHERE service_id = @ServiceId AND grain_id = @GrainId AND name = @ReminderName AND version = @Version RETURNING name)
    SELECT count(*) > 0 FROM gone'),

('DeleteReminderRowsKey', 'DELETE FROM reminder WHERE service_id = @ServiceId');
