package view

import (
	"context"
	"fmt"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
)

// AsOf says what an answer rests on: how things stood at an instant, as the logs of the
// districts tell it up to these positions.
type AsOf struct {
	At        time.Time        `json:"at"`
	Positions map[string]int64 `json:"positions"` // by district
	// ForAudit: the database is a copy for an audit, without personal values, reasons and
	// documents.
	ForAudit bool `json:"for_audit,omitempty"`
}

// fetchAsOf asks the engine what its answers rest on. Of a named district only its own log
// counts.
func fetchAsOf(ctx context.Context, eng *engine.Engine, district string) (AsOf, error) {
	s, err := eng.Status(ctx)
	if _, there := s.Positions[district]; there {
		s.Positions = map[string]int64{district: s.Positions[district]}
	}
	return AsOf(s), err
}

// Text says it in a line.
func (a AsOf) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	last := int64(0) // of all logs: they only grow, so the sum says how far each of them is read
	for _, position := range a.Positions {
		last += position
	}
	logs := fmt.Sprintf(p.Say("nhật ký đến mục %d", "log up to entry %d"), last)
	if n := len(a.Positions); n != 1 {
		logs = fmt.Sprintf(p.Say("nhật ký của %d địa phương, %d mục", "logs of %d districts, %d entries"), n, last)
	}
	p.Line("%s %s (%s)", p.Say("Tính đến", "As of"), formatAsOf(a.At), logs)
	if a.ForAudit {
		p.Line(p.Say("Bản sao để kiểm tra: không kèm dữ liệu cá nhân, lý do, ghi chú, giấy tờ.", "A copy for an audit: personal values, reasons, notes and documents were left out."))
	}
	return p.String()
}
