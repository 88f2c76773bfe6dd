package command

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/convert/input"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/store"
)

// eventExtend is the value of engine.Extend. It is an alias for whichever transition of the current state extends a
// given timer.
const eventExtend = "extend"

// prepareExtension rewrites a generic "extend" command, whose input names the timer to extend. It finds the procedure's
// transition that extends that timer, and makes it the command's event. It does nothing if the input names no timer.
func (x executor) prepareExtension(ctx context.Context, sub *submission) (err error) {
	if sub.input.Text(casefile.FieldName) == "" {
		return nil
	}

	sub.cmd.Event, err = x.extensionEvent(ctx, sub)
	sub.input = sub.input.Without(casefile.FieldName) // the transition itself does not accept this input
	return err
}

// extensionEvent returns the event of the transition that extends the timer named in sub's input. It returns a refusal
// if the case's current state has no such transition.
//
// For a retry of an accepted command, it returns the original event, because the case may have changed state since.
func (x executor) extensionEvent(ctx context.Context, sub *submission) (string, error) {
	first, err := x.Store.Command(ctx, sub.key.District, sub.id)
	if err != nil && !errors.Is(err, store.ErrNotFound) { // ErrNotFound means that the command is new
		return "", errmap.Wrap(err)
	}
	if isRetry := err == nil; isRetry {
		entry, err := record.DecodeEntry(first)
		return entry.Event, errmap.Wrap(err)
	}

	current, err := x.LoadCase(ctx, sub.key)
	if err != nil {
		return "", err
	}

	timer := sub.input.Text(casefile.FieldName)
	transitions := current.Machine.State(current.State).Transitions
	for _, transition := range transitions {
		for _, extension := range transition.Extends {
			if extension.Timer == timer {
				return transition.Event, nil
			}
		}
	}

	// No transition extends the timer. Use the timer's title in the refusal, or the name as given if there is no such
	// timer.
	title := i18n.Verbatim(timer)
	if declared := current.Machine.Timer(timer); declared != nil {
		title = declared.Title
	}
	reason := i18n.T("no action in this state extends the time limit “%s”", title)

	// Suggest an apology for the delay, if the state has such a transition and a person can choose it.
	isApology := func(transition *procedure.Transition) bool {
		return !transition.Automatic() && slices.Contains(transition.Issues, procedure.Apology)
	}
	if i := slices.IndexFunc(transitions, isApology); i >= 0 {
		reason = i18n.T("no action in this state extends the time limit “%s”; if the result will be late, use “%s”, which promises a new date but does not change the time limit",
			title, transitions[i].Title)
	}
	return "", x.refusalError(ctx, sub, current.Machine, &casefile.Refusal{
		Code:   casefile.CodeTimer,
		State:  current.State,
		Names:  []string{timer},
		Reason: reason,
	})
}

// daysOf parses a bare number, such as "2", as days of the kind that the named timer counts: working days or calendar
// days. It returns false for any other value, and for a timer that does not count days.
func (c *inputConverter) daysOf(timer string, value input.Value) (calendar.Limit, bool) {
	n, err := strconv.ParseInt(strings.TrimSpace(value.TextAs(procedure.Integer)), 10, 16)
	extended := c.file.Timer(timer)
	if err != nil || n < 1 || extended == nil {
		return calendar.Limit{}, false
	}

	unit := extended.Limit.Unit
	if unit == calendar.SameDay {
		unit = calendar.WorkingDay
	}
	return calendar.Limit{N: n, Unit: unit}, unit == calendar.WorkingDay || unit == calendar.Day
}
