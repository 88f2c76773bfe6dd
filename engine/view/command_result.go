package view

import (
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/procedure"
)

// CommandResult is the result of a command: its entry, and the case right after it. If the command is a retry, the doubt is
// the current one, and the warning also says whether the case has been voided since.
type CommandResult struct {
	Case
	Command  string  `json:"command"`  // the id of the command, as its entry records it
	Replayed bool    `json:"replayed"` // whether this was a retry of an accepted command, so that nothing was changed
	Entry    Entry   `json:"entry"`    // the entry that the command wrote into the journal
	Warning  *string `json:"warning"`  // a warning for the sender of the command, or null

	// Effects say whose excess a ruling or a revocation has changed. They are empty for any other command, and for a retry.
	Effects []Effect `json:"-"`
}

// RefusalDetail explains why a command is not possible, and lists the events that are.
type RefusalDetail struct {
	Code   casefile.Code `json:"code"`            // the kind of refusal, for programs
	Reason string        `json:"reason"`          // why, and what to do instead, in the reader's language
	Names  []string      `json:"names,omitempty"` // the fields, documents, timers, units or events that it is about
	// Args are the details from which a program can write its own message. Each code has fixed keys, and a value that does
	// not apply is empty. It is omitted if the code has none.
	Args    map[string]string `json:"args,omitempty"`
	Allowed []string          `json:"allowed,omitempty"` // the events that the caller may try now
	// Since are the entries that were recorded after the caller read the case, if any.
	Since []Entry `json:"since,omitempty"`
	// Machine is the procedure that refused, or nil if none was asked. It is shared, and must not
	// be changed.
	Machine *procedure.Machine `json:"-"`
}
