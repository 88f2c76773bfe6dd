package command

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/decider"
	"github.com/motcua/motcua/engine/internal/attribution"
	"github.com/motcua/motcua/engine/internal/input"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/view"
)

// rulingValues are the keys in Command.Input that Rule takes besides the Reason.
var rulingValues = []string{
	casefile.RulingFrom, casefile.RulingTo, casefile.RulingHeldBy, casefile.RulingCharge, casefile.RulingRevoke,
}

// isRulingValue reports whether a key in Command.Input is one of rulingValues.
func isRulingValue(name string) bool { return slices.Contains(rulingValues, name) }

// parseRuling converts the values of Rule. One that cannot be read is no error here: the decision refuses it.
func parseRuling(values input.Input, zone calendar.Zone) *decider.RulingInput {
	ruling := &decider.RulingInput{}
	valueOf := func(name string) string { return strings.TrimSpace(values.Text(name)) }
	timeOf := func(name string) time.Time {
		// An empty value is absent, not unreadable. A revocation takes no period, and the decision asks for a time that
		// a ruling lacks.
		at, ok := calendar.ParseInstant(valueOf(name), zone)
		if !ok && valueOf(name) != "" {
			ruling.Unreadable = append(ruling.Unreadable, name)
		}
		return at.Truncate(time.Second) // an account counts whole seconds
	}

	ruling.From = timeOf(casefile.RulingFrom)
	ruling.To = timeOf(casefile.RulingTo)
	ruling.HeldBy = valueOf(casefile.RulingHeldBy)
	ruling.Charge = valueOf(casefile.RulingCharge)

	if text := valueOf(casefile.RulingRevoke); text != "" {
		// Entries are numbered from 1, and a Revokes of 0 would mean that the command is no revocation.
		seq, err := strconv.ParseInt(text, 10, 64)
		if err != nil || seq < 1 {
			ruling.Unreadable = append(ruling.Unreadable, casefile.RulingRevoke)
		} else {
			ruling.Revokes = seq
		}
	}
	return ruling
}

// checkRuling checks a ruling against the spans of the case that tx has loaded, and leaves the result in the command
// for the decision. It does nothing for any other command.
//
// It must precede every attempt to commit. A commit fails if the journal has grown since the case was loaded, or the
// register has gained a record that is older than the ruling. So a ruling is stored only after the entries, and under
// the heads, that were checked.
func checkRuling(ctx context.Context, tx *txn.Txn, cmd *decider.Command) error {
	if cmd.Ruling == nil {
		return nil
	}

	h, err := tx.History(ctx)
	if err != nil {
		return err
	}
	cmd.Ruling.Refusal = attribution.Of(h).CheckRuling(cmd.Actor, &cmd.Ruling.Ruling)
	return nil
}

// nameWhoMayRule says whose time it is, and which head may rule on it, in the refusal of an officer who may rule on no
// time at all. The decision cannot say that, because it does not see the spans. Any other refusal stays as it is.
func nameWhoMayRule(cmd *decider.Command, refusal *casefile.Refusal) {
	lacksRight := func(r *casefile.Refusal) bool { return r != nil && r.Code == casefile.CodeNotYours }
	if cmd.Ruling == nil || !lacksRight(refusal) || !lacksRight(cmd.Ruling.Refusal) {
		return
	}

	// A substitute must learn that a ruling is made only in person, and an applicant nothing of the account.
	if cmd.For == "" && cmd.Actor != journal.Applicant {
		refusal.Reason = cmd.Ruling.Refusal.Reason
	}
}

// addRulingPreview adds its effect to the option of a ruling, once the form is complete and the ruling is possible.
func addRulingPreview(sub *submission, subject *presenter.Case, options []view.Option) {
	isMissing := func(field view.FormField) bool { return field.Required && !field.IsGiven }
	for i := range options {
		if option := &options[i]; option.Possible && !slices.ContainsFunc(option.Form, isMissing) {
			ruling := parseRuling(sub.input, subject.Calendar().Zone())
			option.Preview = subject.RulingPreview(&ruling.Ruling)
		}
	}
}
