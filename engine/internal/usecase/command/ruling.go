package command

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/attribution"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/decider"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/internal/convert/input"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/view"
)

// rulingValues lists the keys in Command.Input, apart from the reason, that describe a ruling. In a ruling, a unit head
// decides which unit, if any, is to blame for a period of delay.
var rulingValues = []string{
	casefile.RulingFrom, casefile.RulingTo, casefile.RulingHeldBy, casefile.RulingCharge, casefile.RulingRevoke,
}

func isRulingValue(name string) bool { return slices.Contains(rulingValues, name) }

// parseRuling parses the input of a ruling, which is a unit head's decision to excuse a delay or to blame a particular
// unit for it. Times without an offset are read in the given zone. The names of invalid values are listed in the
// result's Unreadable field, so that the decider can refuse them later.
func parseRuling(values input.Input, zone calendar.Zone) *decider.RulingInput {
	ruling := &decider.RulingInput{}
	valueOf := func(name string) string { return strings.TrimSpace(values.Text(name)) }
	timeOf := func(name string) time.Time {
		// Treat an empty value as absent, not as invalid. Revoking a ruling needs no times, and the decider reports any
		// required time that is missing.
		at, ok := calendar.ParseInstant(valueOf(name), zone)
		if !ok && valueOf(name) != "" {
			ruling.Unreadable = append(ruling.Unreadable, name)
		}
		return at.Truncate(time.Second) // the time breakdown counts whole seconds
	}

	ruling.From = timeOf(casefile.RulingFrom)
	ruling.To = timeOf(casefile.RulingTo)
	ruling.HeldBy = valueOf(casefile.RulingHeldBy)
	ruling.Charge = valueOf(casefile.RulingCharge)

	if text := valueOf(casefile.RulingRevoke); text != "" {
		// Reject 0, because Revokes == 0 means that nothing is revoked. Entries are numbered from 1.
		seq, err := strconv.ParseInt(text, 10, 64)
		if err != nil || seq < 1 {
			ruling.Unreadable = append(ruling.Unreadable, casefile.RulingRevoke)
		} else {
			ruling.Revokes = seq
		}
	}
	return ruling
}

// checkRuling validates a ruling, in which a unit head decides which unit, if any, is to blame for a delay. The check
// needs the case's history, which the decider cannot see. So checkRuling stores any objection in cmd.Ruling.Refusal,
// and the decider then refuses the command. Other commands are left unchanged.
//
// Call checkRuling before every attempt to commit. A commit fails if the data that was checked has changed in the
// meantime, and the next attempt must check the new data.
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

// nameWhoMayRule improves the error for an officer who lacks the authority to rule on who is to blame for a period of
// delay. The given refusal has only a general reason. nameWhoMayRule replaces it with the reason from [checkRuling],
// which says who is responsible for the period and which unit head may rule. Other refusals are left unchanged.
func nameWhoMayRule(cmd *decider.Command, refusal *casefile.Refusal) {
	lacksRight := func(r *casefile.Refusal) bool { return r != nil && r.Code == casefile.CodeNotYours }
	if cmd.Ruling == nil || !lacksRight(refusal) || !lacksRight(cmd.Ruling.Refusal) {
		return
	}

	// Keep the general reason for an officer who stands in for the head, because it says that the head must rule in
	// person. Keep it for an applicant too, who must not see who is responsible for each delay.
	if cmd.For == "" && cmd.Actor != journal.Applicant {
		refusal.Reason = cmd.Ruling.Refusal.Reason
	}
}

// addRulingPreview shows the effect of a ruling before it is submitted. A ruling is a unit head's decision to excuse a
// delay, or to blame a particular unit for it. addRulingPreview sets Preview in each option that is allowed and has all
// its required fields filled in.
func addRulingPreview(sub *submission, subject *presenter.Case, options []view.Option) {
	isMissing := func(field view.FormField) bool { return field.Required && !field.IsGiven }
	for i := range options {
		if option := &options[i]; option.Possible && !slices.ContainsFunc(option.Form, isMissing) {
			ruling := parseRuling(sub.input, subject.Calendar().Zone())
			option.Preview = subject.RulingPreview(&ruling.Ruling)
		}
	}
}
