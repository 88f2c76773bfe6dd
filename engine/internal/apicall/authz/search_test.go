package authz

import (
	"testing"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/domain/journal"
)

// The reader "" stands for somebody who may see all confidential cases.
func TestEntriesThatAreNotSummarisedYetChangeWhichCasesSearchReads(t *testing.T) {
	opening := func(name string) journal.Entry { return journal.Entry{Opening: &journal.Opening{Procedure: name}} }
	for _, c := range []struct {
		name, reader  string
		entry         journal.Entry
		before, after bool
	}{
		{"a confidential opening", "", opening("report"), false, true},
		{"an ordinary opening", "", opening("licence"), false, false},
		{"an opening for other readers", "an", opening("report"), false, false},
		{"their admission", "an", journal.Entry{Readers: []journal.Reader{{Officer: "an"}}}, false, true},
		{"their exclusion", "an", journal.Entry{Kind: journal.Excluded, Officer: "an"}, true, false},
		{"a colleague's exclusion", "an", journal.Entry{Kind: journal.Excluded, Officer: "binh"}, true, true},
		{"an assignment to them", "an", journal.Entry{Kind: journal.Assigned, Officer: "an"}, true, true},
	} {
		ids := map[uuid.UUID]bool{uuid.Max: c.before}
		cases := readerCases{procedures: []string{"report"}, reader: c.reader, ids: ids}
		if cases.apply(uuid.Max, &c.entry); cases.ids[uuid.Max] != c.after {
			t.Errorf("after %s, the search of %q reads the case: %t, want %t", c.name, c.reader, !c.after, c.after)
		}
	}
}
