package view

import (
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/procedure"
)

// CommandResult is the response to an accepted command. It holds the journal entry that the command wrote, and the case
// as it was just after that entry.
//
// A later retry of the command gets that same snapshot of the case, except for two fields:
//
//   - The case's caveat, a general warning, describes the case as it is now.
//   - Warning tells the sender if the case has since been cancelled as a mistake.
type CommandResult struct {
	Case
	Command  string  `json:"command"`  // the id of the command, as recorded in its entry
	Replayed bool    `json:"replayed"` // whether this was a retry of an accepted command, which changed nothing
	Entry    Entry   `json:"entry"`    // the entry that the command wrote into the journal
	Warning  *string `json:"warning"`  // a warning for the sender of the command, or null

	// # For motcua's own pages; these fields may change in any release
	//
	// Effects is set if the command made or revoked a ruling, in which a unit's head decides who, if anyone, is to
	// blame for a delay. It lists the parties whose share of the delay has changed. It is empty for a retry.
	Effects []Effect `json:"-"`
}

// EntryRef identifies a journal entry. engine.Command.InTx receives one for the entry that is about to be committed.
type EntryRef struct {
	District string    // the id of the district whose log contains the case
	Case     string    // the id of the case
	Seq      int64     // the entry's sequence number in the case's journal, from 1
	At       time.Time // the time of the entry
	// Values holds the case's values as the command leaves them, including computed ones such as the fee. Personal
	// values are left out, because an erasure could not reach a copy in the program's own tables.
	Values Values
}

// RefusalDetail explains why a command was refused, and lists the events that the caller can send instead.
type RefusalDetail struct {
	Code   casefile.Code `json:"code"`   // the kind of refusal, for programs
	Reason string        `json:"reason"` // why, and what to do instead, in the reader's language
	// the fields, documents, timers, units or events that the refusal concerns
	Names []string `json:"names,omitempty"`
	// Args holds details from which a program can build its own message. Each code has a fixed set of keys, and a value
	// that does not apply is empty. Args is omitted if the code has no keys.
	Args    map[string]string `json:"args,omitempty"`
	Allowed []string          `json:"allowed,omitempty"` // the events that the caller may try now
	// Since lists the entries that were recorded after the caller read the case, if any.
	Since []Entry `json:"since,omitempty"`

	// # For motcua's own pages; these fields may change in any release
	//
	// Machine is the procedure against which the command was checked, or nil if the command was refused before that
	// check. It is shared, and must not be modified.
	Machine *procedure.Machine `json:"-"`
}
