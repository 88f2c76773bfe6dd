-- Stops release 0.6.0 from writing, even if it is running, because it would decide commands by rules edition 6.
--
-- As in migration 3, each function gets the suffix of this migration, and its old name only raises an error. A commit
-- that has already entered its function may be waiting for this migration. That commit fails too, because the column
-- district.lease_fence, which it reads when it locks its district, is renamed to fencing_token.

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
        from pg_proc where pronamespace = 'motcua'::regnamespace and proname ~ '_v3$' order by proname
    loop
        f.definition := regexp_replace(f.definition, '_v3\(', '_v4(', 'g');
        f.definition := regexp_replace(f.definition, '\mlease_fence\M', 'fencing_token', 'g');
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

alter table motcua.district rename column lease_fence to fencing_token;

-- Older releases used these items to infer links between cases. Nothing reads or expires them any more.
delete from motcua.item where kind in ('pointer', 'pointer-key', 'voided');
