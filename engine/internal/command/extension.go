package command

import (
	"context"
	"errors"
	"slices"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/record"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// eventExtend is engine.Extend, the alias for whichever move extends a timer.
const eventExtend = "extend"

// prepareExtension replaces Extend with the move that extends the timer, if the command names a timer.
func (x executor) prepareExtension(ctx context.Context, sub *submission) (err error) {
	if sub.input.Text(casefile.FieldName) == "" {
		return nil
	}

	sub.cmd.Event, err = x.extensionEvent(ctx, sub)
	sub.input = sub.input.Without(casefile.FieldName) // it has chosen the move, which does not take it
	return err
}

// extensionEvent returns the event of the move that extends the timer which sub names, or a refusal if the current
// state has none. For a retried command it returns the event that was executed before, because the state may have
// changed since.
func (x executor) extensionEvent(ctx context.Context, sub *submission) (string, error) {
	first, err := x.Store.Command(ctx, sub.key.District, sub.id)
	if err != nil && !errors.Is(err, store.ErrNotFound) { // a command that is new is not found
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

	// No move extends the timer. The refusal quotes the name as given if the procedure declares no such timer.
	title := i18n.Verbatim(timer)
	if declared := current.Machine.Timer(timer); declared != nil {
		title = declared.Title
	}
	reason := i18n.T("no action in this state extends the time limit «%s»", title)

	// If the state has an apology for a delay, the refusal suggests that instead. Nobody can choose an automatic move.
	isApology := func(transition *procedure.Transition) bool {
		return !transition.Automatic() && slices.Contains(transition.Issues, procedure.Apology)
	}
	if i := slices.IndexFunc(transitions, isApology); i >= 0 {
		reason = i18n.T("no action in this state extends the time limit «%s»; if the result will be late, use «%s», which promises a new date but does not change the time limit",
			title, transitions[i].Title)
	}
	return "", x.refusalError(ctx, sub, current.Machine, &casefile.Refusal{
		Code:   casefile.CodeTimer,
		State:  current.State,
		Names:  []string{timer},
		Reason: reason,
	})
}
