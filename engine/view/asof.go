package view

import (
	"fmt"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// AsOf states the basis of a document: an instant, and the positions up to which the district
// logs were read.
type AsOf struct {
	At        time.Time        `json:"at"`        // the instant that the document describes
	Positions map[string]int64 `json:"positions"` // the last position read in each district's log, by district id
	// ForAudit reports whether the database is an audit copy, which lacks personal values, reasons
	// and papers.
	ForAudit bool `json:"for_audit,omitempty"`
	// Hold is set while the machine's clock is not believed. At is then no later than its trusted
	// instant, and no command is accepted.
	Hold *ClockHold `json:"clock_hold,omitempty"`
	// Missing are the districts that the document covers or mentions, but that could not be read.
	Missing Missing `json:"missing,omitempty"`
	// Unsettled is the error of the cases that could not be brought up to At, or nil. The
	// document shows them as they were written.
	Unsettled error `json:"-"`

	// Zone is the local time in which the text shows instants.
	Zone calendar.Zone `json:"-"`
}

// Text returns one line, and a second one for an audit copy.
func (a AsOf) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	total := int64(0) // logs only grow, so the sum of their positions identifies the state
	for _, position := range a.Positions {
		total += position
	}
	logs := fmt.Sprintf(p.Say("nhật ký đến mục %d", "log up to entry %d"), total)
	if n := len(a.Positions); n != 1 {
		logs = fmt.Sprintf(p.Say("nhật ký của %d địa phương, %d mục", "logs of %d districts, %d entries"), n, total)
	}
	p.Line("%s %s (%s)", p.Say("Tính đến", "As of"), formatAsOf(a.At, a.Zone), logs)
	if a.ForAudit {
		p.Line(p.Say("Bản sao để kiểm tra: không kèm dữ liệu cá nhân, lý do, ghi chú, giấy tờ.",
			"Audit copy: personal values, reasons, notes and documents are left out."))
	}
	return p.String()
}
