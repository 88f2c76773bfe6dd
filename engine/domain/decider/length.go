package decider

import (
	"strconv"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/i18n"
)

// This file limits the length of a case, so that a program that is stuck in a loop of notes cannot make a case too
// large to open. Only commands that the case can do without are refused, so it can always be brought to its end.

const (
	// maxEntries is the length of a journal at which it takes no more notes, reminders or optional requests.
	maxEntries = 20_000
	// maxRequests is the number of requests, including ended ones, at which a case makes no more optional requests.
	maxRequests = 1_000
)

func (d *env) checkNotable(now time.Time) error {
	if err := d.checkOpen(now); err != nil {
		return err
	}
	if len(d.partOfSupplement(now)) > 0 { // such a note records the applicant's documents, so it is no mere remark
		return nil
	}
	return d.checkLength()
}

// checkLength refuses a command that the case can do without, if the journal has reached maxEntries.
func (d *env) checkLength() error {
	if d.c.Seq < maxEntries || !d.rules().LimitsLength() {
		return nil
	}
	return d.refuseAtLimit(maxEntries, i18n.T("the case's history has reached the limit of %s entries, so it takes no more notes, reminders or optional requests; every other action is still possible",
		i18n.Number(strconv.Itoa(maxEntries))))
}

// checkRoomForRequest refuses an officer's request of the given name if it is optional and the case has reached a
// limit. A request is not optional if it is for work, if the case requires that opinion, or if it can lift an objection.
func (d *env) checkRoomForRequest(name string) error {
	declared := d.askableRequest(name)
	isWork := declared != nil && !declared.IsOpinion()
	if !d.rules().LimitsLength() || isWork || d.requires(name) || d.c.Objection(name) != nil {
		return nil
	}
	if len(d.c.Children) < maxRequests {
		return d.checkLength()
	}
	return d.refuseAtLimit(maxRequests, i18n.T("the case has reached the limit of %s requests to other offices, so it can send only those that it needs; every other action is still possible",
		i18n.Number(strconv.Itoa(maxRequests))))
}

func (d *env) refuseAtLimit(limit int, reason i18n.Text) error {
	return withArg(d.refuse(casefile.CodeAtMost, reason), "limit", strconv.Itoa(limit))
}
