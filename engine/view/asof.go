package view

import (
	"context"
	"fmt"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
)

// AsOf states the basis of a document: an instant, and the positions up to which the district
// logs were read.
type AsOf struct {
	At        time.Time        `json:"at"`
	Positions map[string]int64 `json:"positions"` // by district
	// ForAudit reports that the database is an audit copy, which lacks personal values,
	// reasons and papers.
	ForAudit bool `json:"for_audit,omitempty"`
}

// fetchAsOf returns the engine's current position, limited to district if it is a known one.
func fetchAsOf(ctx context.Context, eng *engine.Engine, district string) (AsOf, error) {
	s, err := eng.Status(ctx)
	if _, ok := s.Positions[district]; ok {
		s.Positions = map[string]int64{district: s.Positions[district]}
	}
	return AsOf(s), err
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
	p.Line("%s %s (%s)", p.Say("Tính đến", "As of"), formatAsOf(a.At), logs)
	if a.ForAudit {
		p.Line(p.Say("Bản sao để kiểm tra: không kèm dữ liệu cá nhân, lý do, ghi chú, giấy tờ.",
			"Audit copy: personal values, reasons, notes and documents are left out."))
	}
	return p.String()
}
