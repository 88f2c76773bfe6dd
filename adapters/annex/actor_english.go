package annex

import "github.com/motcua/motcua/engine/domain/procedure"

// englishWords lists English words that indicate a rank or a division.
type englishWords struct {
	name    string
	phrases []string
}

// The first match in each list wins. For example, a "deputy head of the agency" signs, and a "head clerk" is a clerk.
var (
	englishRanks = []englishWords{
		{desk, []string{"one stop", "desk", "counter", "service centre", "service center"}},
		{procedure.RankClerk, []string{"clerk"}},
		{procedure.RankSigner, []string{
			"chair", "chairman", "chairwoman", "chairperson", "mayor", "director", "signer", "signatory",
			"head of the agency", "leader of the people s committee", "leader of the committee",
		}},
		{procedure.RankHead, []string{"head", "chief", "manager", "leader"}},
		{procedure.RankOfficer, []string{"officer", "official", "specialist", "expert", "civil servant", "staff"}},
	}
	englishDivisions = []englishWords{
		{"kinh_te", []string{"economic", "economy", "economics"}},
		{"van_hoa_xa_hoi", []string{"culture", "cultural", "social", "society"}},
		{"van_phong", []string{"civil status", "justice", "committee s office", "office of the people s"}},
	}
)

// englishRoleOf returns the role for an English description of who does a step, such as "head@kinh_te" for "Head of the
// economic division". It knows only the divisions of a commune. The result is "" if text names no rank.
func englishRoleOf(text string) string {
	plain := words(text)
	firstOf := func(list []englishWords) string {
		for _, candidate := range list {
			if has(plain, candidate.phrases...) {
				return candidate.name
			}
		}
		return ""
	}

	rank, division := firstOf(englishRanks), firstOf(englishDivisions)
	if division != "" && (rank == procedure.RankHead || rank == procedure.RankOfficer) {
		return rank + "@" + division
	}
	return rank
}
