-- Stops release 0.10.0 from writing, even if it is running, because it would decide commands by rules edition 9.
-- As in migration 4, the functions and the column of the fencing token get new names.

-- +goose Up
-- The functions come first, because Citus refuses to change one after a statement that ran on several shards at once.
-- +goose StatementBegin
do $$
declare
    refusal constant text := $body$ begin
        raise 'a newer motcua has upgraded this database; stop this server, and install that release' using errcode = 'MC003';
    end $body$;
    f record;
begin
    for f in
        select oid::regprocedure::text as signature, pg_get_function_result(oid) as result, pg_get_functiondef(oid) as definition
        from pg_proc where pronamespace = 'motcua'::regnamespace and proname ~ '_v7$' order by proname
    loop
        f.definition := regexp_replace(f.definition, '_v7\(', '_v8(', 'g');
        f.definition := regexp_replace(f.definition, '\mlease_serial\M', 'lease_epoch', 'g');
        execute f.definition;

        execute format('drop function %s', f.signature);
        execute format('create function motcua.%s returns %s language plpgsql security definer as %L',
            replace(f.signature, 'motcua.', ''), f.result, refusal);
    end loop;
end
$$;
-- +goose StatementEnd

revoke all on all functions in schema motcua from public;
grant execute on all functions in schema motcua to motcua_app;

alter table motcua.district rename column lease_serial to lease_epoch;
