package replay

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// definitionsNamed returns one definition for each name, with a rules hash such as "rules of permit".
func definitionsNamed(names ...string) (all []store.Definition) {
	for _, name := range names {
		all = append(all, store.Definition{Procedure: name, RulesHash: "rules of " + name})
	}
	return all
}

func TestCaseUsesTheProceduresThatItAndItsParentNameOrWhoseRulesTheyCite(t *testing.T) {
	_, source := handmadeAudit(t)
	parent := journal.CaseRef{Case: handmadeID("parent")}
	source.journals[handmadeID("own")] = []journal.Entry{
		{Kind: journal.Opened, To: "check", Opening: &journal.Opening{
			Case: handmadeID("own"), District: "ward", Parent: parent,
			Procedure: "permit--fire", RulesHash: "rules of forged",
		}},
		{Kind: journal.Corrected, Correction: &journal.Correction{RulesHash: "rules of corrected"}},
	}
	source.journals[parent.Case] = []journal.Entry{
		{Kind: journal.Opened, To: "check", Opening: &journal.Opening{
			Case: parent.Case, District: "ward", Procedure: "survey",
		}},
	}

	used := &usedProcedures{all: definitionsNamed("corrected", "forged", "other", "permit", "survey")}
	err := used.addFamily(source, record.CaseKey("ward", handmadeID("own")))
	if want := []string{"permit", "forged", "corrected", "survey"}; err != nil || !slices.Equal(used.names, want) {
		t.Errorf("the case uses %q, %v; want %q", used.names, err, want)
	}
}

func TestCaseUsesTheProceduresThatShareANationalCodeWithItsOwn(t *testing.T) {
	used := &usedProcedures{
		all:   definitionsNamed("permit", "errand", "twin", "other", "uncoded"),
		names: []string{"permit", "errand"},
	}
	used.addSameCodes(map[string]string{
		"rules of permit": "1.000001, 1.000002", "rules of twin": "1.000003, 1.000002", "rules of other": "1.000004",
	})
	if want := []string{"permit", "errand", "twin"}; !slices.Equal(used.names, want) {
		t.Errorf("the case uses %q, want %q", used.names, want)
	}
}
