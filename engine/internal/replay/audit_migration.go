package replay

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/view"
)

// migration is one author's change from one version of a procedure to another.
type migration struct {
	procedure string
	from, to  int
	by        string
}

// migrated counts the cases of a migration, and those among them that it gave more time.
type migrated struct {
	cases int64
	later tally
}

func (ca *caseAudit) noteMigration(e *casefile.Entry) {
	x := e.Migration
	k := migration{ca.c.Procedure, x.From, x.Version, cmp.Or(x.By, register.CommandLine)}
	n := cmp.Or(ca.migrations[k], &migrated{})
	if ca.migrations[k] = n; e.AllowsMoreTime() {
		n.later.add(ca, 1, math.MaxInt)
	}
	n.cases++
}

// reportMigrations reports every migration, because a longer limit or a removed step may be a favour.
func (a *audit) reportMigrations() {
	for _, k := range slices.SortedFunc(maps.Keys(a.migrations), func(x, y migration) int {
		return cmp.Or(cmp.Compare(x.procedure, y.procedure), cmp.Compare(x.from, y.from), cmp.Compare(x.to, y.to), cmp.Compare(x.by, y.by))
	}) {
		n := a.migrations[k]
		slices.Sort(n.later.cases)
		a.report(view.AuditFinding{Check: view.CheckMigration, By: k.by, Count: n.cases, Cases: n.later.cases, Message: i18n.Textf(
			"«%s» được chuyển từ phiên bản %d sang %d, bởi %v; số hồ sơ là %d, trong đó được thêm thời gian là %d%s",
			"«%s» was migrated from version %d to %d, by %v; cases: %d, of which got more time: %d%s",
			k.procedure, k.from, k.to, author(k.by), n.cases, n.later.count, n.later.list(-1))})
	}
}
