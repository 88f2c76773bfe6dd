package view

import (
	"cmp"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
)

// LinkedCase is another case of the same matter.
type LinkedCase struct {
	// District is the id of the district in which it was opened.
	District string `json:"district"`
	// Number is its number. It is "" until a transferred case has arrived, and while its new district cannot be read.
	Number string `json:"number"`
	// DistrictTitle is the name of District.
	DistrictTitle string `json:"-"`
}

// EarlierCase is a case that was transferred, or that ended without a result and was filed again.
type EarlierCase struct {
	LinkedCase
	// Outcome says how it ended.
	Outcome string `json:"outcome"`
	// Ended is when it ended.
	Ended time.Time `json:"ended"`
}

// ChainLine is one line in the way of a matter through its cases.
type ChainLine struct {
	Label, Text string
}

// Chain describes the way of the matter, from its first receipt to where the case was transferred. It is empty if the
// matter has only this case.
func (v *CaseDetail) Chain(lang i18n.Lang) (lines []ChainLine) {
	add := func(label i18n.Text, parts ...string) {
		lines = append(lines, ChainLine{Label: label.In(lang), Text: strings.Join(parts, ", ")})
	}

	if len(v.EarlierCases) > 0 && v.Received != nil {
		add(i18n.T("First received"), FormatTime(*v.Received, v.Zone))
	}
	for _, earlier := range v.EarlierCases {
		ending := procedure.Keyword(earlier.Outcome).In(lang) + " " + FormatTime(earlier.Ended, v.Zone)
		add(i18n.T("Earlier case"), earlier.DistrictTitle, earlier.Number, ending)
	}
	if to := v.TransferredTo; to != nil {
		add(i18n.T("Transferred to"), to.DistrictTitle, cmp.Or(to.Number, i18n.T("its number is not known yet").In(lang)))
	}
	return lines
}
