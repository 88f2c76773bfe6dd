package webui

import (
	"maps"
	"net/url"
	"strconv"
	"strings"
)

// A move that is made in the work list or at the counter sends the address of that list in its field "from". The user
// then returns to the same tab and page.

// parseListURL returns the path of the work list or the counter, and the position in it. For any other address,
// the path is "" and the position is empty.
func parseListURL(address string) (path string, position url.Values) {
	path, query, _ := strings.Cut(address, "?")
	if path != "/" && path != "/reception" {
		return "", url.Values{}
	}
	return path, parsePosition(query)
}

// parsePosition returns the parameters of a query that name a tab and its first row.
func parsePosition(query string) url.Values {
	params, _ := url.ParseQuery(query) // malformed parameters are left out
	maps.DeleteFunc(params, func(name string, _ []string) bool { return name != "tab" && name != "from" })
	return params
}

// listPosition returns the position from which a move was posted, or else the one in the URL.
func (req *request) listPosition() url.Values {
	if path, position := parseListURL(req.r.PostForm.Get("from")); path != "" {
		return position
	}
	return parsePosition(req.r.URL.RawQuery)
}

// tabURL returns the address of the page of a tab that begins with a given row.
func tabURL(path, tab string, from int) string {
	params := url.Values{"tab": {tab}}
	if from > 0 {
		params.Set("from", strconv.Itoa(from))
	}
	return buildURL(path, params)
}

// rowFormURL returns the address of a list with the form of a move open. Without a list, it is that of the case's page.
func rowFormURL(list, number, event string) string {
	path, params := parseListURL(list)
	if path == "" {
		return formURL(number, event)
	}
	params.Set("case", number)
	params.Set("do", event)
	return rowURL(path, params, number)
}

// CancelURL returns the address of the page that shows the form, without the form.
func (f *moveForm) CancelURL() string {
	path, position := parseListURL(f.From)
	if path == "" {
		return caseURL(f.Case)
	}
	return rowURL(path, position, f.Case)
}

// rowURL returns the address of a list. The work list is long, so it scrolls to the row of the case.
func rowURL(path string, params url.Values, number string) string {
	if path == "/" {
		return buildURL(path, params) + "#" + number
	}
	return buildURL(path, params)
}
