package postgres

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The tests in this file need no Citus. They check that the SQL uses only forms that are known to reach a single shard.
// They cannot foresee everything that Citus refuses, so run ./test.sh citus after changing any SQL.

// districtTables are the tables that Citus distributes.
var districtTables = strings.Fields("district register reader cases journal private summary item tally total revision numbers")

// crossing lists the statements that may query more than one shard, with the reasons. None of them serves a request
// about a single district.
var crossing = map[string]string{
	"sqlAllDistricts":     "all districts",
	"sqlCursors":          "all districts",
	"sqlAllItems":         "all districts",
	"sqlSomeDistricts":    "the shards of the districts named",
	"sqlSomeCursors":      "the shards of the districts named",
	"sqlCount":            "the shards of the districts named",
	"sqlTotals":           "the shards of the districts named",
	"sqlRevisions":        "the shards of the districts named",
	"sqlStray":            "an audit",
	"sqlCheckDistricts":   "an audit",
	"sqlLatest":           "only with a virtual clock",
	"sqlFirstEntries":     "a migration",
	"sqlIndicatorRecords": "a migration",
	"sqlFillDirectory":    "a migration",
	"SQLDirectory":        "never sent to Citus",
	"sqlMixedRows":        "never sent to Citus",
	"sqlMixedLoad":        "never sent to Citus",
	"sqlLockedDistricts":  "never sent to Citus",
}

// tableUse matches a place where a statement reads or changes one of districtTables.
var tableUse = regexp.MustCompile(`\b(?:from|update|join) (?:motcua\.)?(?:` + strings.Join(districtTables, "|") + `|%\[1\]s)\b`)

// unconfined returns the first use of a table whose condition does not begin by comparing
// district_id with key, or "". A join on district_id shares the condition of its other table.
func unconfined(text, key string) string {
	for _, at := range tableUse.FindAllStringIndex(text, -1) {
		_, where, _ := strings.Cut(text[at[1]:], " where ")
		if !regexp.MustCompile(`^(\w+\.)?district_id = ` + regexp.QuoteMeta(key) + `\b`).MatchString(where) {
			return text[at[0]:min(at[1]+80, len(text))]
		}
	}
	return ""
}

// refusedByCitus matches forms that Citus 13 refuses, or that crash it, as an element of an array
// does among the assignments of an update.
var refusedByCitus = regexp.MustCompile(`\bctid\b|force_generic_plan|with recursive|unnest\([^;]*join lateral|\bupdate \w+ \w+ set [^;]*\w\[[^;]* where `)

func TestEveryStatementQueriesOneShard(t *testing.T) {
	all := statements(t)
	for name, s := range all {
		use := unconfined(s, "$1")
		if _, crosses := crossing[name]; use != "" && !crosses {
			t.Errorf("%s would ask every shard: %s", name, use)
		}
		isSent := crossing[name] != "never sent to Citus" && name != "sqlSearchAny" // see Store.SearchAny
		if form := refusedByCitus.FindString(s); form != "" && isSent {
			t.Errorf("%s has a form that Citus refuses: %s", name, form)
		}
		if regexp.MustCompile(`motcua\.\w+\(\$`).MatchString(s) && !regexp.MustCompile(`^select motcua\.\w+\([$0-9,\s]*\)$`).MatchString(s) {
			t.Errorf("%s is more than a call, so Citus would not send it to a worker: %s", name, s)
		}
	}
	for name := range crossing {
		if unconfined(all[name], "$1") == "" {
			t.Errorf("%s does not cross districts", name)
		}
	}
}

func TestEveryFunctionWritesOneShard(t *testing.T) {
	var functions []struct {
		Name, Source, Settings string
		OfDistrict             bool `db:"of_district"`
		Scalar                 bool
	}
	if err := fresh(t, false).db.Select(&functions, `select proname as name, prosrc as source, array_to_string(proconfig, ' ') as settings,
		coalesce(proargnames[1] = 'a_district' and proargtypes[0] = 'bigint'::regtype, false) as of_district,
		not proretset and prorettype <> 'record'::regtype as scalar from pg_proc
		where pronamespace = 'motcua'::regnamespace and prosrc not like '%MC003%'`); err != nil {
		t.Fatal(err)
	}
	others := map[string]bool{}
	for _, f := range functions {
		source := strings.Join(strings.Fields(regexp.MustCompile(`(?m)--.*$`).ReplaceAllString(f.Source, "")), " ")
		if !f.OfDistrict {
			if tableUse.MatchString(source) {
				others[f.Name] = true
			}
			continue
		}
		if use := unconfined(source, "a_district"); use != "" {
			t.Errorf("%s would ask every shard: %s", f.Name, use)
		}
		if form := refusedByCitus.FindString(f.Settings + "; " + source); form != "" {
			t.Errorf("%s has a form that Citus refuses: %s", f.Name, form)
		}
		if isReference(source) {
			t.Errorf("%s uses a table of the coordinator", f.Name)
		}
		if !f.Scalar || !strings.Contains(f.Settings, "lock_timeout="+lockTimeout.String()) {
			t.Errorf("%s must return one value and set the lock timeout; it sets %s", f.Name, f.Settings)
		}
	}
	// The first is never called on Citus, and the second only reads.
	if names := slices.Sorted(maps.Keys(others)); !slices.Equal(names, []string{"batch", "virtual"}) {
		t.Errorf("functions that use tables of districts and are not sent to a worker: %v", names)
	}
}

// Each of these broke on a real cluster.
func TestShardRulesRejectSQLThatFailsOnCitus(t *testing.T) {
	for _, s := range []string{
		"select seq from motcua.cases where district_id = any ($1)",
		"select seq from motcua.private p where district_id = $1 and exists (select from motcua.journal j where j.district_id = p.district_id)",
		"select seq from motcua.cases where district_id = $10",
		"update cases c set seq = a_seq[1] where c.district_id = $1",
		"update cases c set seq = 1 where c.district_id = $1 and c.ctid = place",
		"select c.seq from unnest($2) u cross join lateral (select seq from motcua.cases where district_id = $1) c",
	} {
		if unconfined(s, "$1") == "" && !refusedByCitus.MatchString(s) {
			t.Errorf("allowed: %s", s)
		}
	}
}
