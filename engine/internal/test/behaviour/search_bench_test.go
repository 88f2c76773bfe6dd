package behaviour

import (
	"context"
	"database/sql"
	"fmt"
	"strings"
	"testing"
	"time"

	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

// crowd is how many cases the ward of BenchmarkFind has.
const crowd = 1_000_000

// dialects are the SQL expressions that differ between databases. x is a row of the
// table crowd; one holds the case from which the others are copied.
var dialects = map[string]*strings.Replacer{
	"sqlite": strings.NewReplacer(
		"MOTCUA.", "",
		"ID", "unhex(replace(x.id, '-', ''))",
		"AT", "1600000000000000 + x.n * 100000000",
		"BYTES(", "cast(",
		"$", " as blob)",
		"DOC", "cast(substr(doc, 1, instr(doc, cast(x.one as blob)) - 1) || x.id || substr(doc, instr(doc, cast(x.one as blob)) + 36) as blob)",
	),
	"postgres": strings.NewReplacer(
		"MOTCUA.", "motcua.",
		"ID", "x.id::uuid",
		"AT", "to_timestamp(1600000000 + x.n * 100)",
		"BYTES(", "convert_to(",
		"$", ", 'UTF8')",
		"DOC", "overlay(doc placing convert_to(x.id, 'UTF8') from position(convert_to(x.one, 'UTF8') in doc) for 36)",
	),
}

// crowding copies the one existing case many times. Two fifths of the copies have one
// name, and one in a hundred has another.
const crowding = `
create temp table crowd as with recursive r (n) as (select 1 union all select n + 1 from r where n < %d)
	select n, '%s' as one, '00000000-0000-7000-8000-' || substr(cast(1000000000000 + n as text), 2) as id, '09' || substr(cast(100000000 + n as text), 2) as phone,
		case when n = 1 then 'vuong dinh hue' when n %% 5 < 2 then 'nguyen van an' when n %% 100 = 2 then 'tran thi binh' else 'le ' || cast(n %% 9973 as text) end as name from r;
create temp table model as select * from MOTCUA.cases;
insert into MOTCUA.cases select district_id, ID, seq, at, outcome, unit, officer, follows, wake_at, sweep_at, DOC, 'H-' || cast(100000 + x.n / 300 as text) || '-', x.n %% 300 + 1
	from crowd x cross join model;
insert into MOTCUA.numbers select district_id, 'H-' || cast(100000 + x.n / 300 as text) || '-', x.n %% 300 + 1, ID from crowd x cross join model;
insert into MOTCUA.private select district_id, ID, 1, v.name, BYTES(v.salt$, BYTES(case v.of when 1 then x.name when 2 then replace(x.name, 'nguyen van an', 'an van nguyen') else x.phone end$
	from crowd x cross join model cross join (select '@find<name' as name, '' as salt, 2 as of union all select '@find>name', '', 1 union all select '@find>phone', '', 3
		union all select 'name', '0123456789abcdef0123456789abcdef', 1 union all select 'phone', '0123456789abcdef0123456789abcdef', 3) v;
drop table model;
create temp table model as select * from MOTCUA.summary;
insert into MOTCUA.summary select district_id, ID, seq, edition, again_at, procedure, state, outcome, unit, officer, month, AT, changed_at, due_at, late_at, settled_at, late, found, asked,
	received_at, '', '', counted_at, outline
	from crowd x cross join model`

// BenchmarkFind searches a ward with a million cases by number and by name.
func BenchmarkFind(b *testing.B) {
	for kind, dialect := range dialects {
		b.Run(kind, func(b *testing.B) {
			db := crashStores[kind].fresh(b)
			s, err := crashStores[kind].open(b.Context(), db, true)
			if err != nil {
				b.Fatal(err)
			}
			defer s.Close()
			c, o := NewCity(b, s, nil), PermitOpening("")
			o.At = time.Time{}
			one, err := c.OpenCase(b.Context(), o)
			if err == nil {
				err = c.RunOnce(b.Context())
			}
			if err != nil {
				b.Fatal(err)
			}
			began := time.Now()
			if err := fill(b.Context(), kind, db, dialect.Replace(fmt.Sprintf(crowding, crowd, one.Case))); err != nil {
				b.Fatal(err)
			}
			b.Logf("filled in %s", time.Since(began).Round(time.Second))
			for _, q := range []struct {
				name, text string
				found      int
			}{
				{"a rare name", "Vương Đình Huệ", 1},
				{"one in a hundred", "Trần Thị Bình", 20},
				{"two in five", "Nguyễn Văn An", 20},
				{"its end", "van an", 20},
				{"a number", "H-100002-0178", 1}, {"the end of a number", "0077", 20}, {"a telephone number", "0900000777", 1},
			} {
				b.Run(q.name, func(b *testing.B) {
					for b.Loop() {
						p, err := c.Cases(b.Context(), view.Query{Text: q.text, Limit: 20})
						if err != nil || len(p.Cases) != q.found {
							b.Fatalf("Cases(%q) = %d cases, %v; want %d", q.text, len(p.Cases), err, q.found)
						}
					}
				})
			}
		})
	}
}

// fill runs statements, one after the other, on one connection of their own.
func fill(ctx context.Context, kind, db, statements string) error {
	if kind == "postgres" {
		statements += "; vacuum analyze"
	}
	d, err := sql.Open(kind, db)
	if err != nil {
		return err
	}
	defer d.Close()
	c, err := d.Conn(ctx)
	if err != nil {
		return err
	}
	defer c.Close()
	for s := range strings.SplitSeq(statements, ";") {
		if _, err := c.ExecContext(ctx, s); err != nil {
			return fmt.Errorf("%s: %w", s, err)
		}
	}
	return nil
}
