package eventlog

import (
	"cmp"
	"io"
	"strconv"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/replay"
	"github.com/motcua/motcua/engine/view"
)

// CheckConformance runs each case of an XES log through a procedure and reports the deviations. The mapping must have
// passed Check. Times without an offset take that of the calendar. An unreadable log gives an [*Error].
func CheckConformance(r io.Reader, file string, p *procedure.Machine, m Mapping, cal *calendar.Calendar) (view.Conformance, error) {
	checker, err := replay.NewChecker(p, cal, m.NeedNames())
	if err != nil {
		return view.Conformance{}, err
	}
	m.Offset = new(cal.Offset())
	reader, translator := NewXESReader(r, Options{Offset: m.Offset}), NewTranslator(&m, p)
	for trace, err := range reader.Traces() {
		if err != nil {
			return view.Conformance{}, err
		}
		id := cmp.Or(trace.ID(), "#"+strconv.Itoa(trace.Index+1))
		if err := checker.CheckCase(id, translator.Translate(trace)); err != nil {
			return view.Conformance{}, err
		}
	}
	v := view.NewConformance(file, p, cal, checker.Report())
	v.WithoutCase, v.Ignored, v.OtherTransitions = reader.Orphans(), translator.Skipped.Ignored, translator.Skipped.Transitions
	v.Events += v.WithoutCase + v.Ignored + v.OtherTransitions
	return v, nil
}
