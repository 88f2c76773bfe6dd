-- Almost every move wrote to this index. The work of a unit is now listed from the summaries.
--
-- Readers do not need this migration.

-- +goose Up
DROP INDEX cases_unit;

INSERT INTO compatibility (version, oldest) VALUES (2, 1);
