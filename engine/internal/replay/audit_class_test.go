package replay

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/view/auditview"
)

// The district is remote from its creation, and an island from 10:00. It is restored at 06:00, and relocated at 14:00.
func TestEntryMayRecordTheClassesThatAnotherDistrictHadWithinAMinuteOfIt(t *testing.T) {
	remote, island := []string{"remote"}, []string{"island"}
	founded := factsAt(0, factOf(organisation.ClassesFact, "", remote))
	hills, _ := handmadeLog(t, "hills", founded, epochAt(6, configlog.Restored, 0),
		factsAt(10, factOf(organisation.ClassesFact, "", island)), epochAt(14, configlog.Joined, 0))
	intact, _ := handmadeLog(t, "hills", founded)

	for name, x := range map[string]struct {
		district *configlog.State
		classes  []string
		at       time.Time
		want     bool
	}{
		"the old class, a minute after the change":     {hills, remote, clockAt(10, 1), true},
		"the old class, two minutes after the change":  {hills, remote, clockAt(10, 2), false},
		"the new class, a minute before the change":    {hills, island, clockAt(9, 59), true},
		"the new class, two minutes before the change": {hills, island, clockAt(9, 58), false},
		"any class, before a restore":                  {hills, island, clockAt(5, 59), true},
		"any class, at the time of a restore":          {hills, island, clockAt(6, 0), false},
		"no class, a minute after the creation":        {intact, nil, clockAt(0, 1), false},
	} {
		if got := mayHaveHadClasses(x.district, x.classes, x.at); got != x.want {
			t.Errorf("%s is accepted: %v, want %v", name, got, x.want)
		}
	}
}

func TestClassesOfADistrictInAnotherDatabaseAreTakenOnTrust(t *testing.T) {
	a, _ := handmadeAudit(t)
	entry := &journal.Entry{Seq: 2, Place: "hills", Classes: []string{"remote"}}
	wantDiscrepancy(t, "an unknown district", handmadeCase(a, 1).auditClasses(entry), "", "")
}

func TestRequestMustOpenWithTheClassesThatItsParentSent(t *testing.T) {
	remote := []string{"remote"}
	sent := []journal.ChildRequest{{ID: handmadeID("own"), Classes: remote}}
	asking, damaged := []journal.Entry{{Kind: journal.Moved, ChildRequests: sent}}, []journal.Entry{{}}

	for name, x := range map[string]struct {
		district string // of the parent
		parent   []journal.Entry
		classes  []string
		want     string
	}{
		"the same classes":                      {"town", asking, remote, ""},
		"a class left out":                      {"town", asking, nil, "“classes” is empty, not remote"},
		"a parent in another database":          {"town", nil, remote, ""},
		"a damaged parent in another district":  {"town", damaged, remote, ""},
		"a damaged parent in the same district": {"ward", damaged, remote, "a bad page"},
	} {
		a, source := handmadeAudit(t)
		source.journals[handmadeID("parent")] = x.parent
		ca := handmadeCase(a, 1)
		ca.m.Name, ca.m.Classes = "permit--fire", []procedure.Named{{Name: "remote"}}

		parent := journal.CaseRef{Case: handmadeID("parent"), District: x.district}
		opening := &journal.Opening{Case: ca.id, Parent: parent}
		err := ca.auditClasses(&journal.Entry{Seq: 1, Opening: opening, Classes: x.classes})
		wantDiscrepancy(t, name, err, auditview.CheckRules, x.want)
		wantDiscrepancy(t, name+", in a later entry", ca.auditClasses(&journal.Entry{Seq: 2}), "", "")
	}
}
