-- A promoted standby cannot know that it has missed nothing, so every promotion begins an epoch, and
-- the record of the server no longer says whether its standbys were synchronous.
--
-- Release 0.1.0 is not allowed any more. It reads that column, and it would send messages from a
-- database that nobody has approved.

-- +goose Up
drop function motcua.remember_v1(text, text, boolean);
alter table motcua.server drop column lossless;

-- +goose StatementBegin
-- Records the server on which the database is whole.
create function motcua.remember_v2(a_system text, a_timeline text) returns boolean
language sql volatile security definer set search_path = pg_catalog, motcua, pg_temp as $$
    insert into server (one, system, timeline, at) values (1, a_system, a_timeline, clock_timestamp())
    on conflict (one) do update set system = excluded.system, timeline = excluded.timeline, at = excluded.at
    returning true
$$;
-- +goose StatementEnd

revoke all on function motcua.remember_v2(text, text) from public;
grant execute on function motcua.remember_v2(text, text) to motcua_app;

insert into motcua.compatibility (version, oldest) values (3, 3);
