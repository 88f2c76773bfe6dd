package city

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/procedure"
)

// mistakeScenarios put a mistake right by a correction.
var mistakeScenarios = []scenario{
	{"backdated-receipt", enterDaysLate, enterNextDay, hasLongClocks, nil},
	{"reopened", withdrawByMistake, withdrawEarly, offers(isDesksWithdrawal), nil},
}

// hasLongClocks reports whether a desk receives cases whose limits outlast a few lost days.
func hasLongClocks(at site) bool {
	return len(at.receptionists()) > 0 && len(at.Clocks) > 0 && !slices.ContainsFunc(at.Clocks, func(k *procedure.Clock) bool {
		return slices.ContainsFunc(k.Within.Limits, func(l procedure.GuardedLimit) bool { return l.Limit.N < 10 })
	})
}

// enterDaysLate enters a dossier that has lain at the desk for two working days.
func enterDaysLate(p *process) {
	p.labelSince("backdated-receipt", p.stateReceipt(2), p.desks()...)
}

// enterNextDay enters a dossier that came on the working day before.
func enterNextDay(p *process) { p.stateReceipt(1) }

// stateReceipt makes the desk state that the new case came some working days before, and returns that instant.
func (p *process) stateReceipt(days int) time.Time {
	p.require(!p.online && p.latest.Seq == 1)
	stated := p.cal.Midnight(p.addWorkingDays(p.cal.DateOf(p.city.now), -days)).Add(16 * time.Hour)
	cmd := p.command(engine.ReceivedEarlier, pick(p.city, p.receptionists()))
	cmd.Values = map[string]string{engine.Stated: stated.Format(time.RFC3339), engine.Reason: "Mất điện"}
	p.mustCorrect(cmd)
	return stated
}

// isDesksWithdrawal matches a withdrawal that only the applicant and the desk may enter.
func isDesksWithdrawal(at site, s *procedure.State, mv *procedure.Move) bool {
	return withdraws(at, s, mv) && !slices.ContainsFunc(mv.By, func(role string) bool { return isOfficial(role) && !slices.Contains(at.Open.By, role) })
}

// withdrawByMistake makes the desk withdraw the wrong case, and reopen it at once.
func withdrawByMistake(p *process) {
	p.runUntil(func() bool { return p.isWorkDue() && p.canMake(isDesksWithdrawal) })
	p.spend(2, 15)
	since := p.city.now
	p.require(p.tryMakeAs(isOfficial, isDesksWithdrawal))
	cmd := p.command(engine.Reopen, pick(p.city, p.receptionists()))
	cmd.Values = map[string]string{engine.Reason: "Rút nhầm hồ sơ"}
	p.mustCorrect(cmd)
	p.labelSince("reopened", since, p.desks()...)
}

// desks returns the units that receive the site's cases.
func (at site) desks() (units []string) {
	for _, role := range at.Open.By {
		units = append(units, at.unitsOf(role)...)
	}
	return units
}

// mustCorrect asks for a correction, and has the head confirm it at once.
func (p *process) mustCorrect(cmd engine.Command) {
	p.require(p.do(cmd))
	c, err := p.client.At(p.city.now).Case(p.city.ctx, p.id)
	p.must(err)
	if c.Pending != nil {
		p.require(p.do(p.command(engine.Confirm, c.Pending.Confirmers[0].ID)))
	}
}
