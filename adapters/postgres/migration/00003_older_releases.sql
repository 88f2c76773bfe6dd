-- Keeps older releases from writing, even if they are running. They write only through functions, so each function
-- gets the suffix of this migration, and its old name only explains the refusal. Every later migration must do the same.
--
-- A commit that has already entered its function may be waiting for this migration. It fails too, because the column
-- district.fence, which it reads when it locks its district, becomes lease_fence.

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
        from pg_proc where pronamespace = 'motcua'::regnamespace and proname ~ '_v[12]$' order by proname
    loop
        f.definition := regexp_replace(f.definition, '_v[12]\(', '_v3(', 'g');
        f.definition := regexp_replace(f.definition, '\mfence\M', 'lease_fence', 'g');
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

alter table motcua.district rename column fence to lease_fence;
