package decider

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/i18n"
)

// refuse returns a [*casefile.Refusal], the error that says why the current command or automatic transition is not
// allowed. The names identify what the refusal is about, such as fields, timers or units.
//
// It also fills in the titles of those names, and the details that always accompany the code. For example, a CodeClosed
// refusal gives the case's outcome.
func (d *env) refuse(code casefile.Code, reason i18n.Text, names ...string) error {
	refusal := &casefile.Refusal{
		Code:   code,
		State:  d.c.State,
		Reason: reason,
		Names:  slices.Sorted(slices.Values(names)),
		Titles: map[string]i18n.Text{},
	}
	if d.cmd != nil { // there is no command when only timers are fired
		refusal.Event = d.cmd.Event
	}

	// For these two codes, names are the invalid inputs, so report each as a field error.
	if d.cmd != nil && (code == casefile.CodeNeeds || code == casefile.CodePastDate) {
		for _, name := range refusal.Names {
			refusal.Fields = append(refusal.Fields, casefile.FieldError{
				Key: name, Problem: d.problemOf(name), Reason: reason,
			})
		}
	}

	// Add the arguments that follow from the case and the command. The caller can add or replace arguments with
	// withArg.
	switch code {
	case casefile.CodeClosed:
		refusal.Args = map[string]string{"outcome": string(d.c.Outcome)}
	case casefile.CodeStale:
		refusal.Args = map[string]string{"seq": strconv.FormatInt(d.c.Seq, 10)}
	case casefile.CodeNoSuchTransition:
		refusal.Args = map[string]string{"state": d.c.State}
	case casefile.CodeNotYours:
		// Assume a built-in event. For a declared transition, refuseActor replaces the arguments.
		refusal.Args = d.notYoursArgs(builtinOption(refusal.Event).By)
	}

	// For these two codes, names are unit IDs, whose titles come from the organisation and not from the procedure.
	// CodeLoopPolicy may also name another office, which gets no title.
	namesAreUnits := code == casefile.CodeNameTheUnit || code == casefile.CodeLoopPolicy
	for _, name := range names {
		title := d.titleOf(name)
		if namesAreUnits {
			title = d.unitTitle(name)
		}
		if title != i18n.Verbatim(name) { // omit names that have no title, such as an officer's ID
			refusal.Titles[name] = title
		}
	}
	return refusal
}

// notYoursArgs returns the details (Args) of a refusal which says that somebody else must take the action. The map has
// these keys:
//
//   - "by" lists who may take the action.
//   - "officer" is the officer to whom the case is locked, or "". It is present only for an action that the assignee
//     may take, and only if the refused actor is an officer who may read the case.
func (d *env) notYoursArgs(by []string) map[string]string {
	args := map[string]string{"by": strings.Join(by, ",")}
	if !slices.Contains(by, procedure.ByAssignee) {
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

// asRefusal returns the Refusal that err is or wraps, or nil if there is none.
func asRefusal(err error) *casefile.Refusal {
	refusal, _ := errors.AsType[*casefile.Refusal](err)
	return refusal
}

func isRefusal(err error) bool { return asRefusal(err) != nil }

// withArg adds a named detail to a refusal's Args, such as "limit" = "5 working days", and returns the refusal. The
// error must be a *casefile.Refusal, which is modified in place.
func withArg(refusal error, key, value string) error {
	r := asRefusal(refusal)
	if r.Args == nil {
		r.Args = map[string]string{}
	}
	r.Args[key] = value
	return r
}

// withUntil sets the argument "until" of refusal to the given time, in UTC and RFC 3339 format, and returns the
// refusal.
func withUntil(refusal error, until time.Time) error {
	return withArg(refusal, "until", until.UTC().Format(time.RFC3339))
}

// refuseMissing returns the refusal for a command that lacks the named required inputs. Each input also gets its own
// field error, for display in a form.
func (d *env) refuseMissing(names ...string) error {
	var titles []i18n.Text
	for _, name := range names {
		titles = append(titles, d.titleOf(name))
	}

	refusal := asRefusal(d.refuse(casefile.CodeNeeds, textMissing(titles...), names...))
	for i := range refusal.Fields {
		bad := &refusal.Fields[i]
		bad.Reason = textMissing(d.titleOf(bad.Key))
		if bad.Key == procedure.NeedLacks { // avoid the message "missing: Missing documents"
			bad.Reason = i18n.T("choose at least one document")
		}
	}
	return withProblem(refusal, casefile.Missing)
}

// refuseUnwanted returns a refusal which says that the named input must be left out of the command.
func (d *env) refuseUnwanted(reason i18n.Text, name string) error {
	return withProblem(d.refuse(casefile.CodeNeeds, reason, name), casefile.NotAccepted)
}

// refuseUnit returns the refusal for a command that names a unit although none is needed. key is the name of the input
// that holds the unit.
func (d *env) refuseUnit(key string) error {
	return withFieldError(d.refuse(casefile.CodeNameTheUnit, textNoUnit), key, casefile.NotAccepted)
}

// refuseAmount returns the error that refuses a requested extension of the named timer.
func (d *env) refuseAmount(reason i18n.Text, timer string) error {
	return withFieldError(
		d.refuse(casefile.CodeTimer, reason, timer), casefile.ExtendPrefix+timer, casefile.NotAccepted,
	)
}

// refuseAtMost returns the refusal for a transition that has already been made as often as its at_most allows.
func (d *env) refuseAtMost(trans *procedure.Transition, reason i18n.Text) error {
	return withArg(d.refuse(casefile.CodeAtMost, reason), "limit", strconv.Itoa(trans.AtMost))
}

// refuseWithNames is like refuse, but for a message that mentions officers. The decider knows only their IDs, so the
// refusal's Reason shows those. The function that builds the message is kept in BuildReason, so that a caller can
// rebuild it with display names.
func (d *env) refuseWithNames(code casefile.Code, reason casefile.ReasonFunc, names ...string) error {
	err := d.refuse(code, reason(func(officer string) string { return officer }), names...)
	asRefusal(err).BuildReason = reason
	return err
}

// listAllowed fills in r.Allowed with the events that the actor may use instead of the refused command, and adds their
// titles to r.Titles.
//
// If the actor is journal.Engine, it lists the events that anybody may use. That actor represents a caller who has no
// role in the case, such as an administrator who migrates it.
func (d *env) listAllowed(r *casefile.Refusal, now time.Time) {
	var options []Option
	if d.cmd.Actor == journal.Engine {
		options = Options(d.m, d.view, d.c, now)
	} else {
		sender := Command{Actor: d.cmd.Actor, For: d.cmd.For, IsUnwitnessed: d.cmd.IsUnwitnessed, Tasks: d.cmd.Tasks}
		options = optionsFor(d.m, d.org, d.c, sender, now)
	}
	// Omit transitions that are blocked by a waiting period, and disabled events, because they would be refused too.
	options = slices.DeleteFunc(options, func(o Option) bool {
		return o.Transition != nil && d.mustWait(o.Transition, now)
	})
	options = slices.DeleteFunc(options, d.cmd.disables)

	// After most refusals, the same event may succeed with different input, so it stays in the list. These refusals
	// do not depend on the input: the case has been sent back too often, the district has been merged into another and
	// opens no more cases, or a correction must be decided before a transfer.
	isRefusedToEverybody := r.Code == casefile.CodeLoopPolicy || r.Code == casefile.CodeContinued ||
		(r.Code == casefile.CodePending && r.Event == journal.EventTransfer)
	for _, option := range options {
		if option.Event == r.Event && isRefusedToEverybody {
			continue
		}
		r.Allowed = append(r.Allowed, option.Event)
		r.Titles[option.Event] = option.Title
	}
	slices.Sort(r.Allowed)
}

// titleOf returns the display title of a field, a document, a timer, or a built-in input such as the reason. Refusals
// and forms use it. An unknown name is returned as its own title.
func (d *env) titleOf(name string) i18n.Text {
	// The inputs "from" and "to" are built in only for a ruling. In other commands they may be the procedure's own
	// fields. d.cmd is nil when only timers are fired.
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

// unitTitle returns the display title of the unit id, or id itself if there is no such unit.
func (d *env) unitTitle(id string) i18n.Text {
	if u := d.view.Unit(id); u != nil {
		return u.Title
	}
	return i18n.Verbatim(id)
}
