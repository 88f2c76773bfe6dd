package casework

import (
	"slices"
	"strconv"

	"github.com/motcua/motcua/adapters/webui/internal/caselist"
	"github.com/motcua/motcua/adapters/webui/internal/ui"
	"github.com/motcua/motcua/engine/view"
)

// workList is a part of the user's work: a tab of the desk, or a section of the counter.
type workList struct {
	Name, Title string // Name is the value of the parameter "tab"
	Cases       []*view.WorklistCase

	// These describe the page that is shown.
	Rows                 []caselist.Row
	PreviousURL, NextURL string
	Remaining            int // the number of cases after the page
}

// worklistWork returns the outline of the user's work, or an ErrDenied if their post does not handle cases.
func worklistWork(req *ui.Request) (view.Worklist, error) {
	found, err := caselist.FindCases(req, req.Client, view.Query{Mine: req.User.Officer, Worklist: true})
	return found.Worklist, err
}

// requestedRow returns the index of the row that the request asks for. It is 0 if the request is for another list.
func requestedRow(req *ui.Request, list *workList) int {
	position := req.ListPosition()
	if position.Has("tab") && position.Get("tab") != list.Name {
		return 0
	}
	row, _ := strconv.Atoi(position.Get("from")) // an invalid number means the first page
	return max(0, min(row, len(list.Cases)-1))   // the list may have shrunk since the link was made
}

// turnTo returns the cases of the page that has a row, and links the list to the pages before and after it.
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

// readWork reads outlined cases with their applicants, moves and latest entries. It omits any that is damaged.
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
		// Only the outline says why a case concerns the user.
		c := &doc.Cases[i]
		at := slices.Index(query.IDs, c.ID)
		c.Why = &outlined[at].Why
		c.Asked = outlined[at].Asked
		c.Confirms = outlined[at].Confirms
		c.For = outlined[at].For
		c.ForName = outlined[at].ForName
		cases[at] = c
	}
	return slices.DeleteFunc(cases, func(c *view.ListedCase) bool { return c == nil }), nil
}
