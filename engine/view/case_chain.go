package view

import (
	"cmp"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// LinkedCase refers to another case in the same case chain. A chain consists of the cases that one application passes
// through when it is transferred to another district or filed again.
type LinkedCase struct {
	// District is the id of the district in which the linked case was opened.
	District string `json:"district"`
	// Number is the number of the linked case. It is "" until a transferred case has arrived in its new district, and
	// while that district cannot be read.
	Number string `json:"number"`
	// DistrictTitle is the name of District.
	DistrictTitle string `json:"-"`
	// Due is set only in CaseDetail.TransferredTo. It is the due date that the applicant now has, formatted for display,
	// or "" if there is none or it cannot be read. It serves motcua's own pages, and may change in any release.
	Due string `json:"-"`
}

// EarlierCase is a predecessor of a case. It was transferred to another district, or it ended without a result and the
// application was filed again.
type EarlierCase struct {
	LinkedCase
	// Outcome says how the earlier case ended.
	Outcome Outcome `json:"outcome" nullable:"false"`
	// Ended is when the earlier case ended.
	Ended time.Time `json:"ended"`
	// History lists the earlier case's journal entries, oldest first, if the application came here from that case by
	// one or more transfers. A caller who may read the reasons of the present case gets the earlier reasons too, but no
	// personal values or files. The reason for a transfer is in the first entry of the case that it opened.
	//
	// History is omitted for a case that was filed again, and for one that cannot be read. The latter is reported as a
	// missing part of the present case.
	History []Entry `json:"history,omitempty"`
}

// ChainLine is one labelled line of text returned by [CaseDetail.Chain].
//
// ChainLine serves motcua's own pages, and may change in any release.
type ChainLine struct {
	Label, Text string
}

// Chain describes the other cases of the same application, as lines for display in lang. The lines show when the
// application was first received, each earlier case, and where this case was transferred to. The result is empty if
// there is no earlier case and no transfer.
//
// Chain serves motcua's own pages, and may change in any release.
func (v *CaseDetail) Chain(lang i18n.Lang) (lines []ChainLine) {
	add := func(label i18n.Text, parts ...string) {
		lines = append(lines, ChainLine{Label: label.In(lang), Text: strings.Join(parts, ", ")})
	}

	if len(v.EarlierCases) > 0 && v.Received != nil {
		add(i18n.T("First received"), FormatTime(*v.Received, v.Zone))
	}
	for _, earlier := range v.EarlierCases {
		ending := procedure.Keyword(string(earlier.Outcome)).In(lang) + " " + FormatTime(earlier.Ended, v.Zone)
		add(i18n.T("Earlier case"), earlier.DistrictTitle, earlier.Number, ending)
	}
	if to := v.TransferredTo; to != nil {
		add(i18n.T("Transferred to"), to.DistrictTitle, cmp.Or(to.Number, i18n.T("its number is not known yet").In(lang)))
		if to.Due != "" {
			add(i18n.T("Due date after the transfer"), to.Due)
		}
	}
	return lines
}
