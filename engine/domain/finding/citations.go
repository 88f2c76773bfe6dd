package finding

import (
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// Citations formats the sequence numbers of journal entries for display, as in "entry 3" or "entries 3, 7".
func Citations(seqs []int64) i18n.Text {
	numbers := make([]string, len(seqs))
	for i, seq := range seqs {
		numbers[i] = strconv.FormatInt(seq, 10)
	}

	list := strings.Join(numbers, ", ")
	if len(seqs) == 1 {
		return i18n.T("entry %s", list)
	}
	return i18n.T("entries %s", list)
}
