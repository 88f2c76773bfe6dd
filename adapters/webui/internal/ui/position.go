package ui

import (
	"maps"
	"net/url"
	"strconv"
	"strings"
)

// A move that is made in the work list or at the counter sends the address of that list in its field "from". The user
// then returns to the same tab and page.

// ParseListURL returns the path of the work list or the counter, and the position in it. For any other address,
// the path is "" and the position is empty.
func ParseListURL(address string) (path string, position url.Values) {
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

// ListPosition returns the position from which a move was posted, or else the one in the URL.
func (req *Request) ListPosition() url.Values {
	if path, position := ParseListURL(req.R.PostForm.Get("from")); path != "" {
		return position
	}
	return parsePosition(req.R.URL.RawQuery)
}

// TabURL returns the address of the page of a tab that begins with a given row.
func TabURL(path, tab string, from int) string {
	params := url.Values{"tab": {tab}}
	if from > 0 {
		params.Set("from", strconv.Itoa(from))
	}
	return BuildURL(path, params)
}

// RowFormURL returns the address of a list with the form of a move open. Without a list, it is that of the case's page.
func RowFormURL(list, number, event string) string {
	path, params := ParseListURL(list)
	if path == "" {
		return FormURL(number, event)
	}
	params.Set("case", number)
	params.Set("do", event)
	return RowURL(path, params, number)
}

// RowURL returns the address of a list. The work list is long, so it scrolls to the row of the case.
func RowURL(path string, params url.Values, number string) string {
	if path == "/" {
		return BuildURL(path, params) + "#" + number
	}
	return BuildURL(path, params)
}
