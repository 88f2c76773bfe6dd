-- Removes the external cases of 0.4.0. The store applies this only if there are none, or the operator has confirmed it.
-- The registers keep their records on the lists. Release 0.4.0 would take the lists for lost, so it is not allowed.
-- It also gives the summaries a column for work lists, which is filled when they are computed again.
-- Readers do not need this migration.

-- +goose Up
DELETE FROM item WHERE kind = 'list';

ALTER TABLE summary ADD COLUMN outline TEXT NOT NULL DEFAULT '';

INSERT INTO compatibility (version, oldest) VALUES (2, 2);
