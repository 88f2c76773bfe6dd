package snapshot

import (
	"slices"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Caller identifies who makes an API call: an officer, a service (an external program), or a service that acts for an
// officer.
type Caller struct{ view.Identity }

// IsOutsider reports whether the caller is a service that acts on its own, and not for an officer. Such a service
// performs the automated steps that are assigned to it.
func (c Caller) IsOutsider() bool { return c.Service != nil && c.Officer == "" }

// Actor returns the name that the journal records as the author of the caller's commands. It is the officer's id, or
// journal.Program for an external program that acts on its own.
func (c Caller) Actor() string {
	if c.IsOutsider() {
		return journal.Program
	}
	return c.Officer
}

// Key returns a string that identifies the caller within their district. An officer gets a different key for each
// service that acts for them. Compare [Caller.Person].
func (c Caller) Key() string {
	if c.Service == nil {
		return c.Officer
	}
	return "service:" + c.Service.Name + ":" + c.Actor() // no officer's id has a colon
}

// Person returns a string that identifies the caller across all districts. An officer gets the same string whether they
// call directly or through an external program.
func (c Caller) Person() string {
	if c.IsOutsider() {
		return c.District + "/" + c.Key()
	}
	return c.District + "/" + c.Officer
}

// Covers reports whether the calling service may work with cases of the named procedure. c.Service must not be nil. A
// confidential procedure is never covered.
//
// Permission for a procedure also covers the child cases that carry its requests to other offices.
func (c Caller) Covers(name string, isConfidential bool) bool {
	parent, _ := procedure.SplitRequest(name)
	isNamed := slices.Contains(c.Service.Procedures, name) || slices.Contains(c.Service.Procedures, parent)
	return isNamed && !isConfidential
}

// HasTask reports whether the calling service is allowed to perform the named automated task. c.Service must not be
// nil.
func (c Caller) HasTask(task string) bool {
	return task != "" && slices.Contains(c.Service.Tasks, task)
}
