package presenter_test

import (
	"testing"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/domain/sla"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
)

func TestTimeLimitTextForApplicantsMentionsSharedCutOffHourOnlyOnce(t *testing.T) {
	const afterThree = "; a case received after 15:00 counts as received on the next day"
	days := func(text string, cutOffHour int) procedure.GuardedLimit {
		limit, err := calendar.ParseLimit(text + " working days")
		if err != nil {
			t.Fatal(err)
		}
		limit.CutOff = cutOffHour * 60
		return procedure.GuardedLimit{Limit: sla.Limit{Limit: limit}}
	}

	for want, limits := range map[string][]procedure.GuardedLimit{
		"5 working days" + afterThree:                                    {days("5", 15), days("5", 15)},
		"5 working days" + afterThree + "; in some cases 2 working days": {days("2", 15), days("5", 15)},
		"5 working days; in some cases 2 working days" + afterThree:      {days("2", 15), days("5", 0)},
	} {
		if got := presenter.BudgetForApplicants(procedure.Budget{Limits: limits}).In(i18n.EN); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
