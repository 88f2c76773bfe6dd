package procedure

import (
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// The ranks that people have. A role written rank@body, such as head@kinh_te, belongs to the people of that rank
// in the units to which a district binds the body. A rank alone is a role like any other.
const (
	RankOfficer = "officer" // examines a case and drafts its result
	RankHead    = "head"    // leads a division: assigns and reviews its work
	RankSigner  = "signer"  // signs for the body
	RankClerk   = "clerk"   // numbers and seals what was signed
)

// Ranks lists the ranks with their titles. The templates use these titles, so they must never change.
var Ranks = []Named{
	{RankOfficer, i18n.T("Responsible officer")},
	{RankHead, i18n.T("Head of the division")},
	{RankSigner, i18n.T("Signatory")},
	{RankClerk, i18n.T("Registry clerk")},
}

// SplitRole returns the parts of a role written rank@body. Any other role is returned as it is, with an empty body.
func SplitRole(role string) (rank, body string) {
	rank, body, _ = strings.Cut(role, "@")
	return rank, body
}

// IsRank reports whether a name is one of the [Ranks].
func IsRank(name string) bool { return findNamed(Ranks, name) != nil }

// isRankOfBody reports whether a name is a valid role of the form rank@body. The body must not have the name of a
// rank, because a district binds both in one list.
func isRankOfBody(name string) bool {
	rank, body := SplitRole(name)
	return IsRank(rank) && isSlug(body, "_") && !IsRank(body) && len(name) <= maxName
}
