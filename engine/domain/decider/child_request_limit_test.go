package decider

import (
	"testing"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
)

func TestRequestGetsAWorkingDayIfLessThanAMinuteIsLeftUntilItsDate(t *testing.T) {
	d := opened(t, "floors=3").commandDecider("02 10:00", "han note")
	for start, unit := range map[string]calendar.Unit{
		"02 16:59": calendar.WorkingMinute, "02 16:59:01": calendar.WorkingDay,
	} {
		got, err := d.limitUpTo(inMarch(start), inMarch("02 17:00"))
		if want := (calendar.Limit{N: 1, Unit: unit}); err != nil || got.Limit != want {
			t.Errorf("asked at %s: the limit is %v (%v), want %v", start, got.Limit, err, want)
		}
	}
}

func TestRequestsLimitIsConvertedIfItIsAShareOrADateThatTheCaseHas(t *testing.T) {
	minutes := calendar.Limit{N: 240, Unit: calendar.WorkingMinute}
	for name, tt := range map[string]struct {
		declared, want sla.Limit
		due            time.Time
	}{
		"4 of 40 working hours":  {sla.Limit{Limit: minutes, Of: 2400}, sla.Limit{Limit: minutes}, inMarch("02 14:00")},
		"a date that is not set": {sla.Limit{Until: "inspect_on"}, sla.Limit{Until: "inspect_on"}, time.Time{}},
	} {
		d := opened(t, "floors=3").commandDecider("02 09:00", "han checked")
		declared := &procedure.Child{Within: procedure.Budget{Limits: []procedure.GuardedLimit{{Limit: tt.declared}}}}
		var req journal.ChildRequest
		err := d.resolveLimit(d.draft(d.c.At, journal.Moved), declared, &req)
		if err != nil || req.Limit != tt.want || !req.Due.Equal(tt.due) {
			t.Errorf("%s: the request has %v until %v (%v), want %v until %v",
				name, req.Limit, req.Due, err, tt.want, tt.due)
		}
	}
}

func TestDelegatedStepsKeepTheirDeclaredLimitOnTheFirstVisit(t *testing.T) {
	w := atOffice(t, boundary, "hill")
	d := w.commandDecider("02 10:00", "dao note")
	d.c.StepTimer.Limit.N += 60 // the desk's own step was extended
	var req journal.ChildRequest
	err := d.resolveLimit(d.draft(inMarch("02 10:00"), journal.RequestChanged), w.m.State("measure").Request(), &req)
	if err != nil || !req.Due.Equal(inMarch("02 15:00")) {
		t.Errorf("the office has until %v (%v), want 4 working hours, until 15:00", req.Due.In(local), err)
	}
}
