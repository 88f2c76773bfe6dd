package decider

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
)

// refuse returns a *Refusal of the command, or of the automatic move that fell due. names become Refusal.Names.
func (d *env) refuse(code casefile.Code, reason i18n.Text, names ...string) error {
	refusal := &casefile.Refusal{
		Code:   code,
		State:  d.c.State,
		Reason: reason,
		Names:  slices.Sorted(slices.Values(names)),
		Titles: map[string]i18n.Text{},
	}
	if d.cmd != nil { // a decision that only fires timers has no command
		refusal.Event = d.cmd.Event
	}

	// The names of these two codes are inputs.
	if d.cmd != nil && (code == casefile.CodeNeeds || code == casefile.CodePastDate) {
		for _, name := range refusal.Names {
			refusal.Fields = append(refusal.Fields, casefile.FieldError{Key: name, Problem: d.problemOf(name), Reason: reason})
		}
	}

	// These arguments follow from the case and the command. The caller adds or replaces others with withArg.
	switch code {
	case casefile.CodeClosed:
		refusal.Args = map[string]string{"outcome": string(d.c.Outcome)}
	case casefile.CodeStale:
		refusal.Args = map[string]string{"seq": strconv.FormatInt(d.c.Seq, 10)}
	case casefile.CodeNoSuchTransition:
		refusal.Args = map[string]string{"state": d.c.State}
	case casefile.CodeNotYours:
		// This is the by list of a built-in command. refuseActor replaces it with that of a declared move.
		refusal.Args = d.notYoursArgs(builtinOption(refusal.Event).By)
	}

	// The names of these two codes are ids of units, which the organisation titles and the procedure does not. The loop
	// policy may also name another office, which gets no title.
	namesAreUnits := code == casefile.CodeNameTheUnit || code == casefile.CodeLoopPolicy
	for _, name := range names {
		title := d.titleOf(name)
		if namesAreUnits {
			title = d.unitTitle(name)
		}
		if title != i18n.Verbatim(name) { // a name that has no title, such as an officer's id, stays out of Titles
			refusal.Titles[name] = title
		}
	}
	return refusal
}

// notYoursArgs returns the arguments of CodeNotYours. They name the holder only if the move is the holder's, and only
// to an officer who may read the case.
func (d *env) notYoursArgs(by []string) map[string]string {
	args := map[string]string{"by": strings.Join(by, ",")}
	if !slices.Contains(by, procedure.ByAssignee) || d.cmd == nil {
		return args
	}
	if !journal.IsOfficer(d.cmd.Actor) || !d.isOpenTo(d.cmd.Actor) {
		return args
	}

	args["officer"] = ""
	if d.c.Assignee.IsLocked() {
		args["officer"] = d.c.Assignee.Officer
	}
	return args
}

// asRefusal returns the *Refusal of an error, or nil if the error is no refusal.
func asRefusal(err error) *casefile.Refusal {
	refusal, _ := errors.AsType[*casefile.Refusal](err)
	return refusal
}

func isRefusal(err error) bool { return asRefusal(err) != nil }

// withArg adds an argument to a refusal that refuse has returned.
func withArg(refusal error, key, value string) error {
	r := asRefusal(refusal)
	if r.Args == nil {
		r.Args = map[string]string{}
	}
	r.Args[key] = value
	return r
}

// withUntil adds the argument "until" to a refusal.
func withUntil(refusal error, until time.Time) error {
	return withArg(refusal, "until", until.UTC().Format(time.RFC3339))
}

// refuseMissing refuses a command that lacks required inputs.
func (d *env) refuseMissing(names ...string) error {
	var titles []i18n.Text
	for _, name := range names {
		titles = append(titles, d.titleOf(name))
	}

	refusal := asRefusal(d.refuse(casefile.CodeNeeds, textMissing(titles...), names...))
	for i := range refusal.Fields {
		bad := &refusal.Fields[i]
		bad.Reason = textMissing(d.titleOf(bad.Key))
		if bad.Key == procedure.NeedLacks { // its title is "Missing documents"
			bad.Reason = i18n.T("choose at least one document")
		}
	}
	return withProblem(refusal, casefile.Missing)
}

// refuseUnwanted refuses a command for an input that it must leave out.
func (d *env) refuseUnwanted(reason i18n.Text, name string) error {
	return withProblem(d.refuse(casefile.CodeNeeds, reason, name), casefile.NotAccepted)
}

// refuseUnit refuses the choice of a unit, under the given key, that the command has no use for.
func (d *env) refuseUnit(key string) error {
	return blame(d.refuse(casefile.CodeNameTheUnit, textNoUnit), key, casefile.NotAccepted)
}

// refuseAmount refuses an amount for a timer that the command cannot extend.
func (d *env) refuseAmount(reason i18n.Text, timer string) error {
	return blame(d.refuse(casefile.CodeTimer, reason, timer), casefile.ExtendPrefix+timer, casefile.NotAccepted)
}

// refuseAtMost refuses a move that was made as often as allowed.
func (d *env) refuseAtMost(trans *procedure.Transition, reason i18n.Text) error {
	return withArg(d.refuse(casefile.CodeAtMost, reason), "limit", strconv.Itoa(trans.AtMost))
}

// refuseWithNames is refuse for a reason that mentions officers.
func (d *env) refuseWithNames(code casefile.Code, reason casefile.ReasonFunc, names ...string) error {
	err := d.refuse(code, reason(func(officer string) string { return officer }), names...)
	asRefusal(err).BuildReason = reason
	return err
}

// listAllowed adds to a refusal what the actor may do instead. The actor Engine means anybody: it stands for a caller
// who has no part in the case, such as an administrator who migrates it, and would be authorised for no option.
func (d *env) listAllowed(r *casefile.Refusal, now time.Time) {
	var options []Option
	if d.cmd.Actor == journal.Engine {
		options = Options(d.m, d.view, d.c, now)
	} else {
		sender := Command{Actor: d.cmd.Actor, For: d.cmd.For, IsUnwitnessed: d.cmd.IsUnwitnessed, Tasks: d.cmd.Tasks}
		options = optionsFor(d.m, d.org, d.c, sender, now)
	}
	// A move that must wait for a period to run out, or a disabled command, would only lead to another refusal.
	options = slices.DeleteFunc(options, func(o Option) bool { return o.Transition != nil && d.mustWait(o.Transition, now) })
	options = slices.DeleteFunc(options, d.cmd.disables)

	// After most refusals, the same event may still succeed with other input. These two are caused by the returns that
	// the case has had and by the end of its district, so suggesting the event again would mislead. After CodeContinued
	// nothing is left to suggest: it refuses an opening, which is the only option of a case that is not opened.
	isRefusedToEverybody := r.Code == casefile.CodeLoopPolicy || r.Code == casefile.CodeContinued
	for _, option := range options {
		if option.Event == r.Event && isRefusedToEverybody {
			continue
		}
		r.Allowed = append(r.Allowed, option.Event)
		r.Titles[option.Event] = option.Title
	}
	slices.Sort(r.Allowed)
}

// titleOf returns the title of a field, a timer, a declared or extra document, or the needs for a reason and for lacks.
// In a ruling it also knows the bounds of the period. Any other name is its own title.
func (d *env) titleOf(name string) i18n.Text {
	// Outside a ruling, the names of its bounds may be those of the procedure's own fields. A decision that only fires
	// timers has no command.
	isRuling := d.cmd != nil && d.cmd.Ruling != nil
	switch {
	case isRuling && name == casefile.RulingFrom:
		return labelFrom
	case isRuling && name == casefile.RulingTo:
		return labelTo
	case name == journal.DistrictName && d.cmd != nil && d.cmd.Event == journal.EventTransfer:
		return labelDistrict
	}

	switch name {
	case procedure.NeedReason:
		return labelReason
	case procedure.NeedLacks:
		return labelLacks
	}

	if field := d.m.Field(name); field != nil {
		return field.Title
	}
	if doc := d.m.Document(name); doc != nil {
		return doc.Title
	}
	if timer := d.m.Timer(name); timer != nil {
		return timer.Title
	}

	if title, ok := journal.ExtraDocumentTitle(name); ok {
		return title
	}
	return i18n.Verbatim(name)
}

// unitTitle returns the title of a unit, or its id if the unit does not exist.
func (d *env) unitTitle(id string) i18n.Text {
	if u := d.view.Unit(id); u != nil {
		return u.Title
	}
	return i18n.Verbatim(id)
}
