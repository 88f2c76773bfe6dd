package decider

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

func TestCorrectionIsPassedOnlyToAChildThatHasTheWrongDocument(t *testing.T) {
	for _, tt := range []struct {
		name, sender string
		requested    int64
		want         int
	}{{"asked before", "", 4, 1}, {"asked afterwards", "", 6, 0}, {"the sender", "request", 4, 0}} {
		fire := casefile.Child{ID: "request", Name: "fire", State: "consult", Requested: tt.requested}
		c := &casefile.Case{Children: []casefile.Child{fire}}
		e := &journal.Entry{Seq: 5, Documents: []journal.Document{{Name: "application"}}}
		e.Child.ID = tt.sender
		if got := PassOn(machine(t, "permit"), c, e); len(got) != tt.want {
			t.Errorf("%s: got the messages %+v, want %d", tt.name, got, tt.want)
		}
	}
}

func TestParentHearsOnlyOfCorrectionsThatFollowTheAnswer(t *testing.T) {
	c := &casefile.Case{Parent: journal.CaseRef{Case: "permit"}, Outcome: procedure.Done}
	c.Fold.VisitSeq = 5
	for seq, want := range map[int64]int{4: 0, 6: 1} {
		e := &journal.Entry{Seq: seq, Data: []journal.FieldValue{{Name: "finding"}}}
		if got := PassOn(machine(t, "opinion"), c, e); len(got) != want {
			t.Errorf("correction %d, answer 5: got the messages %+v, want %d", seq, got, want)
		}
	}
}

func TestPassedCorrectionAddsOnlyDeclaredInputsAndOnlyFromAParentOrAnEndedChild(t *testing.T) {
	values := []journal.FieldValue{{Name: "finding"}, {Name: "undeclared"}}
	documents := []journal.Document{{Name: "drawings"}, {Name: "undeclared"}}
	for _, tt := range []struct {
		name, from, endState string
		hasThem              bool
		want                 string
	}{
		{"the parent", "parent", "", false, "finding drawings unchanged:drawings"},
		{"the parent replaces", "parent", "", true, "finding undeclared drawings undeclared unchanged:drawings"},
		{"an ended child", "request", "agreed", false, "finding"},
		{"an open child", "request", "", false, ""},
		{"an open child replaces", "request", "", true, "finding"},
	} {
		d := opened(t, "floors=7").commandDecider("02 10:00", "engine "+journal.EventCorrect)
		d.c.Parent.Case = "parent"
		d.c.Children = []casefile.Child{{ID: "request", Name: "fire", State: "consult", EndState: tt.endState}}
		if tt.hasThem {
			d.c.ApplyData(&journal.Entry{Data: values, Documents: documents})
		}
		d.cmd.Passed = &PassedCorrection{From: tt.from, Seq: 3, Data: values, Documents: documents}
		d.cmd.Unchanged = []string{"drawings"}
		if err := d.applyPassedCorrection(inMarch("02 10:00")); err != nil {
			t.Fatal(err)
		}

		var names []string
		for _, e := range d.out.Entries {
			for _, value := range e.Data {
				names = append(names, value.Name)
			}
			for _, doc := range e.Documents {
				names = append(names, doc.Name)
			}
			for _, name := range e.Unchanged {
				names = append(names, "unchanged:"+name)
			}
		}
		if got := strings.Join(names, " "); got != tt.want {
			t.Errorf("%s: the case takes %q, want %q", tt.name, got, tt.want)
		}
	}
}
