package command

import (
	"context"
	"database/sql"
	"time"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
	"github.com/motcua/motcua/engine/internal/runtime/txn"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// Command is a request to change a case. It is the internal copy of engine.Command, which documents the fields.
type Command struct {
	ID        string
	Event     string
	Actor     string
	For       string
	IfMatch   string
	Input     map[string]any
	Clear     []string
	Localised bool
	Finding   string
	Exclude   []string
	Namesakes []string
	At        time.Time
	InTx      func(context.Context, *sql.Tx, view.EntryRef) error `json:"-"`
}

// inTxFor adapts c.InTx to a transaction on the case key. It returns nil if c.InTx is nil.
func (c *Command) inTxFor(key store.Key) func(context.Context, *sql.Tx, txn.Accepted) error {
	inTx := c.InTx
	if inTx == nil {
		return nil
	}
	return func(ctx context.Context, tx *sql.Tx, accepted txn.Accepted) error {
		after := presenter.Case{
			District: &presenter.District{ConfigLog: accepted.ConfigLog},
			File:     accepted.After, Machine: accepted.Machine, Now: accepted.After.At,
		}
		return inTx(ctx, tx, view.EntryRef{
			District: key.District, Case: key.Case.String(), Seq: accepted.Entry.Seq, At: accepted.Entry.At,
			Values: after.TypedValues(),
		})
	}
}

// Opening is a command that opens a new case. It is the internal copy of engine.Opening, which documents the fields.
type Opening struct {
	Command
	Procedure string
	Key       string
	Follows   string
	Applicant string
	Received  string

	ResultNumber string
	Decline      string
}

// Result describes an accepted command. It is the internal copy of engine.Result, which documents the fields. RawEntry
// is the journal entry that records the command.
type Result struct {
	Command        string
	District       string
	Case           string
	Number         string
	RawEntry       journal.Entry
	Replayed       bool
	BeyondCalendar []string

	Committed
}

// Committed holds the state of a case just after a command was committed, so that the command's result can be described
// without reading the case again.
type Committed struct {
	After   *casefile.Case     // nil if the command was a retry that got its original result
	Head    [32]byte           // the hash of After's last entry
	Machine *procedure.Machine // After's procedure

	similar []txn.StoredCase // earlier cases that a new case may duplicate, even if the sender may not read them
}
