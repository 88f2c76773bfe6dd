package procedure

import (
	"cmp"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/sla"
)

// checkLimit validates one time limit. It must be a duration such as "5 working days", or depend on a date as "until
// hearing" and "12 weeks from announced" do. A share of the overall deadline, such as "rest of the total", is rejected.
func (c *compiler) checkLimit(path string, limit sla.Limit) {
	isCounted := limit.Until == "" || limit.Lead != sla.Lead{}
	amount := sla.Limit{Limit: limit.Limit}
	if limit.Until != "" {
		amount.Limit = limit.LeadLimit()
	}

	switch {
	case isCounted && (amount.Check() != nil || limit.IsShare()):
		c.addError("C04", path, limit.String(), wantLimit)
	case isCounted && limit.IsDated() && !isAmount(amount):
		c.addError("C04", path, limit.String(), wantAmount)
	case limit.ExpiryOf() != "":
		c.checkAnchorTimer(path, limit)
	case limit.Field() != "":
		c.checkAnchorField(path, limit)
	}
}

// checkAnchorField validates the field whose date a limit depends on. The field must not hold personal data (error
// C20), because the due date in the journal would reveal it. Hours can be counted only from an instant (error C81).
func (c *compiler) checkAnchorField(path string, limit sla.Limit) {
	field := c.resolveField(path, FieldOf(limit.Field()))
	switch {
	case field == nil: // resolveField has reported it
	case field.Type != Date && field.Type != Instant:
		c.addError("C04", path, field.Name, wantDateField)
	case field.Personal:
		c.addError("C20", path, field.Name)
	case field.Type == Date && isInHours(limit):
		c.addError("C81", path, field.Name)
	}
}

// checkAnchorTimer validates the timer from whose due date a limit counts back. That timer must not itself count back
// from a timer (error C82), which also rules out cycles.
func (c *compiler) checkAnchorTimer(path string, limit sla.Limit) {
	c.checkTimerName(path, limit.ExpiryOf())
	timer := c.def.timer(limit.ExpiryOf())
	countsBack := func(l LimitDef) bool { return l.Limit.ExpiryOf() != "" }
	if timer != nil && slices.ContainsFunc(timer.Within.Limits, countsBack) {
		c.addError("C82", path, timer.Name)
	}
}

// checkNotCounting reports error C80 if days are left out of a limit that does not count whole days forwards. path
// locates the key "within".
func (c *compiler) checkNotCounting(path string, leftOut calendar.LeftOut, limit sla.Limit) {
	countsDays := sla.IsInDays(limit.Limit) && limit.Unit != calendar.SameDay
	if leftOut != "" && !countsDays {
		c.addError("C80", notCountingPath(path))
	}
}

func notCountingPath(withinPath string) string {
	return strings.TrimSuffix(withinPath, "within") + "not_counting"
}

func isInHours(limit sla.Limit) bool {
	unit := cmp.Or(limit.Lead.Unit, limit.Unit)
	return unit == calendar.Minute || unit == calendar.WorkingMinute
}

func countsForward(l LimitDef) bool { return l.Limit.Lead.N == 0 }
