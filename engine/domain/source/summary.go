package source

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// Summary holds the few properties of a procedure version that are needed to list the procedures a district runs. A
// district often runs many versions that have no cases, and a Summary takes far less memory than a compiled procedure.
// Most fields are copied from [procedure.Machine].
//
// A Summary is shared between callers, and must not be modified.
type Summary struct {
	Name          string
	Version       int
	RulesHash     string
	Code          string
	Title, Sector i18n.Text
	Legal         procedure.Legal
	Confidential  bool
	Roles         []procedure.Named

	RoleNeeds          []RoleNeed
	OpenedBy           []string // who may open a case
	OpensWithReceipt   bool
	IsReceivedAnywhere bool
	IsInternal         bool
	NeedsResults       bool // whether one of its documents is the result of a procedure
}

// Summarise returns the summary of a compiled procedure.
func Summarise(m *procedure.Machine) *Summary {
	isResult := func(document procedure.Document) bool { return len(document.ResultOf) > 0 }
	return &Summary{
		Name:               m.Name,
		Version:            m.Version,
		RulesHash:          m.RulesHash,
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
		IsInternal:         m.IsInternal(),
		NeedsResults:       slices.ContainsFunc(m.Documents, isResult),
	}
}
