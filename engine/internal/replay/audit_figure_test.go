package replay

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/history"
)

func TestBreakdownIsListedAsUnconfirmedOnlyIfAnotherDistrictsJournalIsMissingOrHasChanged(t *testing.T) {
	missing := []string{"time breakdowns that could not be recomputed, because the journal of a request or of a " +
		"replaced case is not in this database: 1 W-0001"}
	outdated := []string{"cases whose recomputed time breakdown differs from the stored one (possible causes: " +
		"another district that worked on the case has since recorded a day off, added to its journal, or moved into " +
		"this database): 1 W-0001"}

	for name, x := range map[string]struct {
		child                  casefile.Child
		hasJournal, isOutdated bool
		want                   []string
	}{
		"a request in another database":  {casefile.Child{District: "town"}, false, false, missing},
		"a request in this database":     {casefile.Child{District: "town"}, true, false, nil},
		"a request that has changed":     {casefile.Child{District: "town"}, true, true, outdated},
		"a declined request":             {casefile.Child{District: "town", IsDeclined: true}, false, false, nil},
		"an own request, not yet opened": {casefile.Child{District: "ward"}, false, false, nil},
	} {
		a, _ := handmadeAudit(t)
		ca := handmadeCase(a, 1)
		x.child.ID = "child"
		ca.c.Children, ca.isOutdated = []casefile.Child{x.child}, x.isOutdated
		if x.hasJournal {
			child := &history.History{Case: &casefile.Case{}}
			ca.history.Relatives = map[string]history.Relative{"child": {History: child}}
		}
		ca.noteUnconfirmedBreakdown()
		a.reportCases()
		wantFindings(t, name, a, x.want...)
	}
}
