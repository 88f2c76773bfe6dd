package casefile

import (
	"cmp"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/i18n"
)

// Code is a machine-readable reason why a command was refused.
type Code string

// The refusal codes, roughly in the order in which they are checked. CodeIfMatchRequired is checked before the command
// reaches package decider.
const (
	CodeIfMatchRequired  Code = "if_match_required"  // a program's command lacks the ETag of the case that it read
	CodeClosed           Code = "closed"             // the case has ended, or was never opened
	CodeContinued        Code = "continued"          // the district has merged into another, and opens no new cases
	CodeDisabled         Code = "disabled"           // the embedding program has disabled this built-in command
	CodeSuspended        Code = "suspended"          // the case must be resumed first
	CodeStale            Code = "stale"              // the case changed after the caller read it
	CodeNoSuchTransition Code = "no_such_transition" // the current state has no such transition
	CodeAutomatic        Code = "automatic"          // only the engine makes this transition
	CodeFinal            Code = "final"              // it is too late to undo, correct, revoke or transfer
	CodeNotYours         Code = "not_yours"          // the actor may not do this
	CodeAway             Code = "away"               // the chosen officer is on leave
	// CodeSeparation means that two transitions must be made by different people, and the actor made the first.
	CodeSeparation Code = "separation_of_duties"
	CodeAtMost     Code = "at_most"   // the transition has been made as often as allowed
	CodeNeeds      Code = "needs"     // an input is missing, invalid or not accepted
	CodePastDate   Code = "past_date" // a date must be in the future and is not
	// CodeTimer means that a time limit forbids the command, as when an extension is invalid or a wait is not over.
	CodeTimer       Code = "timer"
	CodeGuard       Code = "guard"         // a guard is false, or a branch refuses
	CodeGuardError  Code = "guard_error"   // a guard cannot be evaluated
	CodeRequired    Code = "required"      // the case needs another office's opinion
	CodeNameTheUnit Code = "name_the_unit" // a unit must be named, or the named one is not allowed
	CodeLoopPolicy  Code = "loop_policy"   // the case may not be sent back between two units again
	CodeNumberTaken Code = "number_taken"  // another case's result has this number, and no reason is given
	CodeNoFinding   Code = "no_finding"    // the detected problem to explain does not exist or was refuted
	CodePending     Code = "pending"       // another correction awaits a unit head's decision
	CodeNotMigrated Code = "not_migrated"  // the case does not fit the other version of its procedure
	// CodeOfficerNamed means that a new value in a confidential case names an officer who is neither excluded nor
	// declared a namesake. Only Names and Titles say who, so that the error's text is safe to log.
	CodeOfficerNamed Code = "officer_named"
)

// RefusalArgs lists the keys that [Refusal.Args] can contain for each code. Codes without arguments are omitted. The
// file cmd/motcua/docs/reference/codes.md explains each key. The key "text" is special: it refers to a message that the
// procedure supplies, which is in [Refusal.Reason].
var RefusalArgs = map[Code][]string{
	CodeClosed:           {"outcome"},
	CodeStale:            {"seq"},
	CodeNoSuchTransition: {"state"},
	CodeFinal:            {"until"},
	CodeNotYours:         {"by", "officer"},
	CodeAway:             {"until"},
	CodeSeparation:       {"officer"},
	CodeAtMost:           {"limit"},
	CodeNeeds:            {"problem"},
	CodeTimer:            {"limit", "nearest", "until"},
	CodeGuard:            {"condition", "text"},
	CodeNameTheUnit:      {"role"},
	CodeLoopPolicy:       {"limit", "text"},
	CodeNumberTaken:      {"case"},
	CodeNotMigrated:      {"obstacle"},
}

// Refusal is the error for a command that the rules do not allow. It says why, and what the actor can do instead. It is
// the only error that package decider returns when it decides a command with valid arguments.
type Refusal struct {
	Code  Code
	Event string
	State string
	// Reason explains the refusal and, where that helps, what to do instead.
	Reason i18n.Text
	// Names lists the inputs, timers, units, events or cases that the reason is about, sorted.
	Names []string
	// Fields lists the bad inputs, sorted by key. If there are several, the code is CodeNeeds. A single one may have a
	// more specific code, such as CodePastDate.
	Fields []FieldError
	// Args holds the other details of the reason, in a form that does not depend on the language. [RefusalArgs] lists
	// the possible keys. A key that does not apply is absent.
	Args map[string]string
	// Allowed lists the events that the actor may send now, including built-in commands, sorted. Such an event can
	// still be refused by a guard, or for bad input.
	Allowed []string
	// Titles holds the display names of the elements of Names and Allowed. Officers, and names that the procedure does
	// not declare, have no title.
	Titles map[string]i18n.Text

	BuildReason ReasonFunc `json:"-"` // set if Reason mentions officers
	Parts       []*Refusal `json:"-"` // set if this refusal combines the refusals of several inputs
}

// UseDisplayNames rewrites r.Reason and the reasons in r.Fields to refer to officers by name. nameOf returns the
// display name for an officer's ID. A new refusal contains only IDs, because the code that decides commands has no
// access to names.
func (r *Refusal) UseDisplayNames(nameOf func(officer string) string) {
	if r.BuildReason != nil {
		r.Reason = r.BuildReason(nameOf)
		for i := range r.Fields {
			r.Fields[i].Reason = r.Reason
		}
	}

	if r.Parts == nil {
		return
	}
	for _, part := range r.Parts {
		part.UseDisplayNames(nameOf)
	}
	titles := r.Titles // SummariseParts would drop the titles of the Allowed events
	r.SummariseParts()
	r.Titles = titles
}

// Error returns the code and the reason in English.
func (r *Refusal) Error() string { return string(r.Code) + ": " + r.Reason.EN }

// Text returns the reason for the refusal, in English and Vietnamese.
func (r *Refusal) Text() i18n.Text { return r.Reason }

// SummariseParts sets r's Reason, Fields, Names, Titles and Args by merging r.Parts, so that one refusal reports every
// bad input of a command. It overwrites those fields, and so can be called again after the parts have changed. The
// parts must contain at least one field error.
func (r *Refusal) SummariseParts() {
	r.Fields = nil
	r.Titles = map[string]i18n.Text{}
	var reasons []i18n.Text
	for _, part := range r.Parts {
		reasons = append(reasons, part.Reason)
		maps.Copy(r.Titles, part.Titles)
		for _, bad := range part.Fields {
			if !HasKey(r.Fields, bad.Key) { // several parts may report the same input
				r.Fields = append(r.Fields, bad)
			}
		}
	}
	r.Reason = i18n.Join(reasons, "; ")
	slices.SortFunc(r.Fields, func(a, b FieldError) int { return cmp.Compare(a.Key, b.Key) })

	// Args["problem"] has one value for the whole refusal: the problem that all the inputs share, or else Invalid.
	r.Names = nil
	shared := r.Fields[0].Problem
	for _, bad := range r.Fields {
		r.Names = append(r.Names, bad.Key)
		if bad.Problem != shared {
			shared = Invalid
		}
	}
	r.Args = map[string]string{"problem": string(shared)}
}

// ReasonFunc builds the text of a refusal that mentions officers. nameOf returns the display name for an officer's ID.
type ReasonFunc func(nameOf func(officer string) string) i18n.Text

// Problem classifies what is wrong with one input.
type Problem string

// Values of Problem.
const (
	Missing     Problem = "missing"      // the input is required, but was not given
	Invalid     Problem = "invalid"      // the input's value cannot be used
	NotAccepted Problem = "not_accepted" // the input must be left out
)

// FieldError says what is wrong with one input of a command.
type FieldError struct {
	// Key is the key of the input, such as the name of a field or a document.
	Key string
	// Problem classifies the error.
	Problem Problem
	// Reason explains the error in a sentence that names the input.
	Reason i18n.Text
}

// HasKey reports whether list contains an error for the input with the given key.
func HasKey(list []FieldError, key string) bool {
	return slices.ContainsFunc(list, func(bad FieldError) bool { return bad.Key == key })
}
