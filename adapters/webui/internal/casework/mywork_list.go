package casework

import (
	"slices"
	"strconv"

	"github.com/motcua/motcua/adapters/webui/internal/caselist"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/view"
)

// workList is one paginated list of the user's cases: a tab of the "My work" page, or a section of the counter page.
type workList struct {
	Name, Title string // Name is the value of the URL parameter "tab"
	Cases       []*view.WorklistCase

	// These fields describe the current page of the list.
	Rows                 []caselist.Row
	PreviousURL, NextURL string
	Remaining            int // the number of cases on later pages
}

// loadWorklist returns the user's worklist, a compact index of all the cases that wait for the user. Use readWork to
// load the details of the cases to display. The error is ErrDenied if the user's job does not involve cases.
func loadWorklist(req *ui.Request) (view.Worklist, error) {
	found, err := caselist.FindCases(req, req.Client, view.Query{Mine: req.User.Officer, Worklist: true})
	return found.Worklist, err
}

// requestedRow returns the index in list.Cases of the row that the request's "from" parameter selects, for pagination.
// The index is clamped to the list. It is 0 if the request's "tab" parameter names a different list.
func requestedRow(req *ui.Request, list *workList) int {
	position := req.ListPosition()
	if position.Has("tab") && position.Get("tab") != list.Name {
		return 0
	}
	row, _ := strconv.Atoi(position.Get("from")) // an invalid number means the first page
	return max(0, min(row, len(list.Cases)-1))   // the list may have shrunk since the link was made
}

// turnTo returns the page of l.Cases that contains the given row. For example, row 25 with a pageSize of 20 gives the
// cases at indexes 20 to 39. It also sets l.Remaining, l.PreviousURL and l.NextURL. Those links use the given URL path,
// such as "/reception".
func (l *workList) turnTo(path string, row, pageSize int) []*view.WorklistCase {
	from := row - row%pageSize
	shown := ui.FirstN(l.Cases[from:], pageSize)
	l.Remaining = len(l.Cases) - from - len(shown)
	if from > 0 {
		l.PreviousURL = ui.TabURL(path, l.Name, from-pageSize)
	}
	if l.Remaining > 0 {
		l.NextURL = ui.TabURL(path, l.Name, from+pageSize)
	}
	return shown
}

// readWork loads the details that are needed to display the given worklist cases: their applicants, available actions
// and latest journal entries. The order is preserved. Cases that cannot be read, such as those with damaged data, are
// omitted.
func readWork(req *ui.Request, outlined []*view.WorklistCase) (cases []*view.ListedCase, err error) {
	if len(outlined) == 0 { // a query without IDs would list all cases
		return nil, nil
	}

	query := view.Query{Applicants: true, Details: true}
	for _, c := range outlined {
		query.IDs = append(query.IDs, c.ID)
	}
	doc, err := caselist.FindCases(req, req.Client, query)
	if err != nil {
		return nil, err
	}

	cases = make([]*view.ListedCase, len(outlined))
	for i := range doc.Cases {
		// Copy the fields that say why the case concerns the user, because a query by ID does not set them.
		c := &doc.Cases[i]
		at := slices.Index(query.IDs, c.ID)
		c.Why = &outlined[at].Why
		c.Asked = outlined[at].Asked
		c.Confirms = outlined[at].Confirms
		c.Reviews = outlined[at].Reviews
		c.For = outlined[at].For
		c.ForName = outlined[at].ForName
		cases[at] = c
	}
	return slices.DeleteFunc(cases, func(c *view.ListedCase) bool { return c == nil }), nil
}
