package history

import (
	"time"

	"github.com/motcua/motcua/engine/casefile"
)

// The functions of this file serve those who quote a correction, or judge the mistake that it corrects. Whose time the
// corrected period was is for package account to say.

// IsBacklogReceipt reports whether an entry dates the receipt of a case back to before the district adopted its
// procedure. Nobody could have entered such a case sooner.
func IsBacklogReceipt(e *casefile.Entry) bool {
	return e.Kind == casefile.ReceivedEarlier && e.Gap.Holder.IsZero()
}

// AtFault returns who entered the case late, for a ReceivedEarlier entry, or who ended it, for a Reopened one. It is
// zero for a backlog. If no officer ended the case, it is the last holder.
func (e *Entry) AtFault() casefile.Holder { return e.Gap.Holder }

// UndoneEndingAt returns the time of the ending that a Reopened entry undoes.
func (e *Entry) UndoneEndingAt() time.Time { return e.Gap.From }
