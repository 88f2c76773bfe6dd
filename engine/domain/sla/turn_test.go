package sla_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/motcua/motcua/engine/domain/sla"
)

// See story_test.go for the notation of stories, times and pauses.

// A step gets the rest of a total of 80 hours. The last holder has already had the case for 18.
func ExampleBudget_Allowance() {
	rest := sla.Budget{IsRest: true, Limit: 80 * time.Hour, TotalLeft: 30 * time.Hour}
	fmt.Println(rest.Allowance(0))

	rest.TotalLeft = 5 * time.Hour
	fmt.Println(rest.Allowance(0))
	fmt.Println(rest.Allowance(18 * time.Hour))
	// Output:
	// 30h0m0s
	// 20h0m0s
	// 23h0m0s
}

func TestTurnInAStepWithItsOwnLimitGetsThatLimitWhateverIsLeftOfTheTotal(t *testing.T) {
	budget := sla.Budget{Limit: 16 * time.Hour, TotalLeft: 30 * time.Hour}
	checkEqual(t, "Allowance() after 3 hours", budget.Allowance(3*time.Hour), 16*time.Hour)
}

// A quarter of the total of 90 minutes is 22.5 minutes.
func TestTurnInTheRestOfAnOverdueCaseGetsAQuarterOfTheTotalInWholeMinutes(t *testing.T) {
	budget := sla.Budget{IsRest: true, Limit: 90 * time.Minute, TotalLeft: -time.Hour}
	checkEqual(t, "Allowance()", budget.Allowance(0), 22*time.Minute)
}

// Ann's turn began on Monday at 10:00, so it has 7 hours, of which she has used 4.
func TestNewTurnOnTheSameDayLastsAtLeastTwoWorkingHours(t *testing.T) {
	sameDay, since := limit("same day"), at("Mon 2 10:00")
	earlier := visits([]stay{held(ann, "same day", "Mon 2 10:00..Mon 2 14:00")})
	for _, tt := range []struct {
		name, start string
		holder      sla.Holder
		wantLimit   string
		want        sla.Balance
	}{
		{"two hours are left", "Mon 2 15:00", bob, "same day", sla.Balance{Since: at("Mon 2 15:00"), Whole: sameDay}},
		{
			"a minute less is left", "Mon 2 15:01", bob, "2 working hours",
			sla.Balance{Since: at("Mon 2 15:01"), Allowed: 2 * hour},
		},
		{
			"a resumed turn keeps its own hours", "Mon 2 16:30", ann, "3 working hours",
			sla.Balance{Since: since, Whole: sameDay, Allowed: 7 * hour, Used: 4 * hour},
		},
	} {
		balance := counter.Balance(earlier, sameDay)
		balance.Used = counter.UsedBy(tt.holder, "check", earlier)

		got, next := counter.OfTurn(balance, tt.holder, at(tt.start), earlier)
		checkEqual(t, tt.name+": the limit", got, limit(tt.wantLimit))
		checkEqual(t, tt.name+": the balance", next, tt.want)
	}
}
