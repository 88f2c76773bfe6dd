-- Stops release 0.9.0 from writing, even if it is running, because it would decide commands by rules edition 8.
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
        from pg_proc where pronamespace = 'motcua'::regnamespace and proname ~ '_v6$' order by proname
    loop
        f.definition := regexp_replace(f.definition, '_v6\(', '_v7(', 'g');
        f.definition := regexp_replace(f.definition, '\mlease_number\M', 'lease_serial', 'g');
        execute f.definition;

        execute format('drop function %s', f.signature);
        execute format('create function motcua.%s returns %s language plpgsql security definer as %L',
            replace(f.signature, 'motcua.', ''), f.result, refusal);
    end loop;
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
-- Appends records to a district's configuration log and, if that succeeds, writes the items that belong to them.
-- Returns the result of append_v7. Citus sends a statement to a worker only if it is a single call.
create function motcua.configure_v7(
    a_district bigint, a_name text, a_expect bigint, a_at timestamptz[], a_kind text[], a_hash bytea[], a_bytes bytea[],
    a_item_kind text[], a_item_name text[], a_item_value bytea[]
) returns json
language plpgsql volatile security definer
set search_path = pg_catalog, motcua, pg_temp set enable_seqscan = off set jit = off set lock_timeout = '2s' as $$
declare
    answer json;
begin
    answer := append_v7(a_district, a_name, a_expect, a_at, a_kind, a_hash, a_bytes);
    if (answer->>'kind')::int = 1 and cardinality(a_item_kind) > 0 then
        perform put_v7(a_district, a_name, a_item_kind, a_item_name, a_item_value);
    end if;
    return answer;
end
$$;
-- +goose StatementEnd

revoke all on all functions in schema motcua from public;
grant execute on all functions in schema motcua to motcua_app;

alter table motcua.district rename column lease_number to lease_serial;
