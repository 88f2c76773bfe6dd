package decider

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/organisation"
)

// correctDistrict records an edited copy of the tests' district at a time of March 2026. The edit gets the units by id.
func (w *world) correctDistrict(t *testing.T, when string, edit func(*organisation.File, correctedUnits)) {
	t.Helper()
	file, units := district, correctedUnits{}
	file.Units = slices.Clone(file.Units)
	for i := range file.Units {
		units[file.Units[i].ID] = &file.Units[i]
	}
	edit(&file, units)

	var err error
	w.org, err = w.org.With(w.org.Latest().Position()+1, inMarch(when), calendar.Vietnam.Zone(), file.Facts())
	if err != nil {
		t.Fatal(err)
	}
}

type correctedUnits map[string]*organisation.Unit

// refusalReason returns the English reason of a refusal, the text of another error, or "" for nil.
func refusalReason(err error) string {
	switch {
	case err == nil:
		return ""
	case isRefusal(err):
		return asRefusal(err).Reason.EN
	}
	return err.Error()
}

func TestCorrectionRecordsThatAHeadWithoutSuperiorDecidedAlone(t *testing.T) {
	for _, wasRequestedEarlier := range []bool{false, true} {
		w, line := newWorld(t, lean), "dao correction.void reason=x"
		w.do(t, "2026-03-02 09:00", "duc open")
		if wasRequestedEarlier {
			w.do(t, "2026-03-02 09:10", line)
			line = "dao correction.confirm"
		}
		w.correctDistrict(t, "02 09:20", func(_ *organisation.File, u correctedUnits) { u["board"].Head = "" })
		if e := w.do(t, "2026-03-02 10:00", line); e.Kind != journal.Voided || !e.Correction.Alone {
			t.Errorf("%s gave a %s entry with %+v, want a void that was decided alone", line, e.Kind, e.Correction)
		}
	}
}

func TestCorrectionCannotStateThePresentInstant(t *testing.T) {
	w := opened(t, "floors=3")
	cmd := w.cmd("dao " + journal.EventReceivedEarlier + " reason=x")
	cmd.Stated = inMarch("02 10:00")
	if got := refusalReason(w.send(t, cmd, cmd.Stated)); got != textStatedAhead.EN {
		t.Errorf("the refusal is %q, want %q", got, textStatedAhead.EN)
	}
}

func TestReopeningFormRequiresTheTimeOfArrivalOnceADocumentIsGiven(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-04 10:00", "han request reason=x lacks=drawings")
	w.do(t, "2026-03-04 11:00", "dao withdraw")
	for input, want := range map[string]FieldNeed{"reason=x": Optional, "drawings": Required} {
		field := w.forms(t, w.cmd("dao "+journal.EventReopen+" "+input), inMarch("04 14:00"))[0].Fields[0]
		if field.Name != casefile.StatedName || field.Need != want {
			t.Errorf("with %s, the field %s is %s, want the time of arrival to be %s",
				input, field.Name, field.Need, want)
		}
	}
}
