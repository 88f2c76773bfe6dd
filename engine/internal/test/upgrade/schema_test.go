package upgrade

import (
	"crypto/sha256"
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// root is the folder of the module, as seen from this package.
const root = "../../../.."

// A database that has applied a migration never applies it again, so an edit would reach only new databases.
func TestReleasedMigrationsNeverChange(t *testing.T) {
	for _, release := range releases(t) {
		checkMigrations(t, unpacked(t, release))
	}
}

// checkMigrations checks that the migrations of the release in a folder are unchanged.
func checkMigrations(t *testing.T, release string) {
	sums, err := os.ReadFile(filepath.Join(release, "migrations.sum"))
	must(t, err)
	for line := range strings.SplitSeq(strings.TrimSpace(string(sums)), "\n") {
		want, path, _ := strings.Cut(line, "  ")
		text, err := os.ReadFile(filepath.Join(root, path))
		must(t, err)
		if fmt.Sprintf("%x", sha256.Sum256(text)) != want {
			t.Errorf("%s has changed since release %s; restore it and add a new migration", path, filepath.Base(release))
		}
	}
}

func TestAnUpgradedSchemaEqualsANewOne(t *testing.T) {
	forEachFixture(t, func(t *testing.T, f fixture) {
		equal(t, "the upgraded schema", f.migratedSchema(t, f.address), f.migratedSchema(t, f.empty(t)))
	})
}

// migratedSchema migrates the database at an address, and returns its schema.
func (b backend) migratedSchema(t *testing.T, address string) []string {
	b.migrate(t, address)
	return b.schema(t, address)
}

// schema returns the sorted lines of schemaQuery.
func (b backend) schema(t *testing.T, address string) (lines []string) {
	db, err := sql.Open(b.name, address)
	must(t, err)
	defer db.Close()
	rows, err := db.QueryContext(t.Context(), b.schemaQuery)
	must(t, err)
	defer rows.Close()
	for rows.Next() {
		var line string
		must(t, rows.Scan(&line))
		lines = append(lines, line)
	}
	must(t, rows.Err())
	slices.Sort(lines)
	return lines
}

const sqliteSchema = `
select sql from sqlite_schema where sql is not null
union all select 'application_id ' || application_id from pragma_application_id
union all select 'user_version ' || user_version from pragma_user_version
union all select 'compatibility ' || version || ' ' || oldest from compatibility`

const postgresSchema = `
with relation as (select * from pg_class where relnamespace = 'motcua'::regnamespace)
select concat_ws(' ', 'schema', obj_description(oid, 'pg_namespace'), nspacl) from pg_namespace where nspname = 'motcua'
union all select concat_ws(' ', 'relation', relname, relkind, reloptions, relrowsecurity, relacl) from relation
union all select concat_ws(' ', 'column', relname, attname, format_type(atttypid, atttypmod), attcollation::regcollation,
		attnotnull, attidentity, attacl, pg_get_expr(adbin, adrelid))
	from relation r join pg_attribute on attrelid = r.oid left join pg_attrdef on (adrelid, adnum) = (attrelid, attnum)
	where relkind <> 'i' and attnum > 0 and not attisdropped
union all select pg_get_indexdef(oid) from relation where relkind = 'i'
union all select concat_ws(' ', 'view', relname, pg_get_viewdef(oid)) from relation where relkind in ('v', 'm')
union all select concat_ws(' ', 'constraint', relname, conname, pg_get_constraintdef(c.oid))
	from relation r join pg_constraint c on conrelid = r.oid
union all select pg_get_triggerdef(t.oid) from relation r join pg_trigger t on tgrelid = r.oid where not tgisinternal
union all select concat_ws(' ', pg_get_functiondef(oid), proacl) from pg_proc where pronamespace = 'motcua'::regnamespace
union all select 'policy ' || p::text from pg_policies p where schemaname = 'motcua'
union all select 'compatibility ' || c::text from motcua.compatibility c`
