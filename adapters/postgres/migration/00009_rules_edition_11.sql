-- Stops release 0.11.0 from writing, even if it is running, because it would decide commands by rules edition 10.
--
-- That release does not tell the functions which schema it knows. So its functions only explain the refusal from now on,
-- and the column of the fencing token gets its first name back, which fails a commit that is waiting for this migration.
-- Later migrations need neither step; see functions.sql.

-- +goose Up
-- From PostgreSQL 16, the creator of a role becomes a member who may grant the role, but may not switch to it. The first
-- migration took that membership for enough.
-- +goose StatementBegin
do $$
begin
    if current_setting('server_version_num')::integer >= 160000 then
        if not pg_has_role('motcua_app', 'set') then
            execute 'grant motcua_app to current_user with set true'; -- a string, because 15 cannot parse it
        end if;
    end if;
exception when unique_violation then
    null; -- another database was faster
end
$$;
-- +goose StatementEnd

-- The functions come before the tables, because Citus refuses to change one after a statement that ran on several shards at once.
-- +goose StatementBegin
do $$
declare
    refusal constant text := $body$ begin
        raise 'a newer motcua has upgraded this database; stop this server, and install that release' using errcode = 'MC003';
    end $body$;
    f record;
begin
    for f in
        select oid::regprocedure::text as signature, pg_get_function_result(oid) as result
        from pg_proc where pronamespace = 'motcua'::regnamespace and proname ~ '_v8$' order by proname
    loop
        execute format('drop function %s', f.signature);
        execute format('create function motcua.%s returns %s language plpgsql security definer as %L',
            replace(f.signature, 'motcua.', ''), f.result, refusal);
    end loop;
end
$$;
-- +goose StatementEnd

-- include functions.sql

alter table motcua.district rename column lease_epoch to fence;
