package record

import (
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
)

const entryTextPrefix = procedure.NeedReason + "#"

// EntryText returns what an Erased entry lists for the note or reason of entry seq, when other texts may remain. Its
// name, such as "reason#3", tells it from "reason", which stands for all notes and reasons of a case that is final.
func EntryText(seq int64, text journal.Commitment) journal.Document {
	return journal.Document{Name: entryTextPrefix + strconv.FormatInt(seq, 10), Commitment: text}
}

// EntryOfText returns the entry number in the name of an [EntryText], or 0 for any other name.
func EntryOfText(name string) int64 {
	number, ok := strings.CutPrefix(name, entryTextPrefix)
	if !ok {
		return 0
	}
	seq, _ := strconv.ParseInt(number, 10, 64)
	return seq
}

// ErasesEntryTexts reports whether erasure lists the texts of single entries; see [EntryText]. Such an erasure lists
// nothing else.
func ErasesEntryTexts(erasure *journal.Entry) bool {
	return len(erasure.Documents) > 0 && EntryOfText(erasure.Documents[0].Name) != 0
}
