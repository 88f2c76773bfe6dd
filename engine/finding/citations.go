package finding

import (
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
)

// Citations names journal entries by their sequence numbers, as in "entries 3, 7".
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
