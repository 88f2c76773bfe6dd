package decider

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

func TestEntryByTheParentIsReplayedOnlyIfACommandMadeIt(t *testing.T) {
	w := opened(t, "floors=3")
	for name, tt := range map[string]struct {
		entry      journal.Entry
		hasCommand bool
	}{
		"the parent's notice":  {journal.Entry{Kind: journal.Moved, Actor: journal.Parent}, false},
		"the parent's command": {journal.Entry{Kind: journal.Moved, Actor: journal.Parent, Command: "id"}, true},
		"a command without ID": {journal.Entry{Kind: journal.Moved, Actor: "han"}, true},
	} {
		if got := CommandOf(w.m, w.c, &tt.entry); (got != nil) != tt.hasCommand {
			t.Errorf("%s: CommandOf() = %+v", name, got)
		}
	}
}

func TestReplayedCommandKeepsTheReasonAndTheMissingDocumentsOfAnOpening(t *testing.T) {
	w := opened(t, "floors=3")
	entry := w.journal[0]
	entry.Reason, entry.Lacks = committed("why"), []string{"drawings"}
	cmd := CommandOf(w.m, new(casefile.Case), &entry)
	if last := cmd.Inputs[len(cmd.Inputs)-1]; last.Commitment != entry.Reason || !slices.Equal(cmd.Lacks, entry.Lacks) {
		t.Errorf("the command has %+v and lacks %q", cmd.Inputs, cmd.Lacks)
	}
}

func TestReplayedValuesOfAChildHaveTheChildsFieldNames(t *testing.T) {
	m := machine(t, strings.NewReplacer(
		"{at: agency, within: 4 working days, when: data.lit}",
		"{procedure: opinion, with: {question: form}, returns: {remark: finding}}",
		"data:\n", "documents: {form: Đơn | Form}\ndata:\n  remark: {type: string, title: Ghi chú | Remark}\n",
		"needs: [lit]", "needs: [lit, form]",
	).Replace(banner))
	c := &casefile.Case{Children: []casefile.Child{{ID: "child", Name: "power", State: "consult"}}}
	for _, tt := range []struct {
		name    string
		kind    journal.Kind
		isSteps bool
		want    string
	}{
		{"an answer", journal.ChildEnded, false, "finding"},
		{"a correction", journal.Corrected, false, "finding"},
		{"delegated steps", journal.ChildEnded, true, "remark"},
	} {
		cmd := CommandOf(m, c, &journal.Entry{
			Kind: tt.kind, Child: journal.RelativeEvent{ID: "child", IsSteps: tt.isSteps},
			Data: []journal.FieldValue{{Name: "remark"}},
		})
		got := slices.Concat(cmp.Or(cmd.End, new(ChildEnd)).Data, cmp.Or(cmd.Passed, new(PassedCorrection)).Data)
		if !slices.Equal(got, []journal.FieldValue{{Name: tt.want}}) {
			t.Errorf("%s: the values are %+v, want %s", tt.name, got, tt.want)
		}
	}
}

func TestRefusedReturnIsReplayedWithItsUnitButNotWithAnOffice(t *testing.T) {
	for to, want := range map[string]string{"north": "north", "hill:place": ""} {
		got := namedUnit(&journal.Entry{Kind: journal.RefusedByPolicy, Handover: journal.Handover{To: to}})
		if got != want {
			t.Errorf("a return to %s names the unit %q, want %q", to, got, want)
		}
	}
}
