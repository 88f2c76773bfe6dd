-- Stops release 0.12.0 from writing, even if it is running, because it would decide commands by rules edition 11.

-- +goose Up
-- include functions.sql
