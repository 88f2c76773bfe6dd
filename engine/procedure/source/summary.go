package source

import (
	"slices"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// Summary is what a district needs to know of every version that it runs. Most of those have no case, and a summary is
// far smaller than a compiled procedure. It is shared, and must not be changed. Its fields repeat those of
// [procedure.Machine].
type Summary struct {
	Name                 string
	Version              int
	RulesHash, TextsHash string
	Code                 string
	Title, Sector        i18n.Text
	Legal                procedure.Legal
	Confidential         bool
	Roles                []procedure.Named

	RoleNeeds          []RoleNeed
	OpenedBy           []string // who may make the opening
	OpensWithReceipt   bool
	IsReceivedAnywhere bool
	NeedsResults       bool // one of its documents is the result of a procedure
}

// Summarise returns the summary of a compiled procedure.
func Summarise(m *procedure.Machine) *Summary {
	isResult := func(document procedure.Document) bool { return len(document.ResultOf) > 0 }
	return &Summary{
		Name:               m.Name,
		Version:            m.Version,
		RulesHash:          m.RulesHash,
		TextsHash:          m.TextsHash,
		Code:               m.Code,
		Title:              m.Title,
		Sector:             m.Sector,
		Legal:              m.Legal,
		Confidential:       m.Confidential,
		Roles:              m.Roles,
		RoleNeeds:          RoleNeeds(m),
		OpenedBy:           m.Open.By,
		OpensWithReceipt:   m.Open.IssuesReceipt(),
		IsReceivedAnywhere: m.IsReceivedAnywhere(),
		NeedsResults:       slices.ContainsFunc(m.Documents, isResult),
	}
}
