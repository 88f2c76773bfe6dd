package snapshot

import (
	"slices"

	"github.com/motcua/motcua/engine/journal"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/view"
)

// Caller is the identity behind a scope.
type Caller struct{ view.Identity }

// IsOutsider reports whether the caller is a service that acts for no officer, and so is a worker for its own tasks.
func (c Caller) IsOutsider() bool { return c.Service != nil && c.Officer == "" }

// Actor returns the actor of the caller's commands.
func (c Caller) Actor() string {
	if c.IsOutsider() {
		return journal.Program
	}
	return c.Officer
}

// Key names the caller within their district.
func (c Caller) Key() string {
	if c.Service == nil {
		return c.Officer
	}
	return "service:" + c.Service.Name + ":" + c.Actor() // no officer's id has a colon
}

// Person names the caller apart from all others, and an officer alike through every channel.
func (c Caller) Person() string {
	if c.IsOutsider() {
		return c.District + "/" + c.Key()
	}
	return c.District + "/" + c.Officer
}

// Covers reports whether the caller, who must be a service, deals with the cases of a procedure. The procedure of a
// request comes with its parent and is in no list of procedures, so the parent's name covers it as its own does.
func (c Caller) Covers(name string, isConfidential bool) bool {
	parent, _ := procedure.SplitRequest(name)
	isNamed := slices.Contains(c.Service.Procedures, name) || slices.Contains(c.Service.Procedures, parent)
	return isNamed && !isConfidential
}

// HasTask reports whether the caller, who must be a service, does a task.
func (c Caller) HasTask(task string) bool {
	return task != "" && slices.Contains(c.Service.Tasks, task)
}
