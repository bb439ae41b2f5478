-- +goose Up

-- This migration only corrects an estimate of Postgres. SQLite keeps no statistics.
SELECT 1;
