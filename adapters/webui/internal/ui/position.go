package ui

import (
	"maps"
	"net/url"
	"strconv"
	"strings"
)

// This file keeps the user's place in a list of cases. A form in the worklist or on the front desk's page submits the
// list's URL in its "from" field. After the command, the user returns to the same tab and page.

// ParseListURL splits the URL of a list of cases into its path and the user's position in the list. The position holds
// the query parameters "tab" and "from" (the offset of the first row).
//
// It accepts only the worklist ("/") and the front desk's page ("/reception"). For any other URL, path is "" and
// position is empty.
func ParseListURL(address string) (path string, position url.Values) {
	path, query, _ := strings.Cut(address, "?")
	if path != "/" && path != "/reception" {
		return "", url.Values{}
	}
	return path, parsePosition(query)
}

// parsePosition parses a query string and keeps only the parameters that give the user's place in a list: "tab", and
// "from" (the offset of the first row).
func parsePosition(query string) url.Values {
	params, _ := url.ParseQuery(query) // malformed parameters are left out
	maps.DeleteFunc(params, func(name string, _ []string) bool { return name != "tab" && name != "from" })
	return params
}

// ListPosition returns the query parameters that select the user's current tab and page in a list of cases. A form that
// is submitted from a list carries the list's URL in its "from" field, and ListPosition reads that URL. For any other
// request, it reads the request's own URL.
func (req *Request) ListPosition() url.Values {
	if path, position := ParseListURL(req.R.PostForm.Get("from")); path != "" {
		return position
	}
	return parsePosition(req.R.URL.RawQuery)
}

// TabURL returns the URL of a list of cases with the given tab selected, such as "/?from=50&tab=NAME". offset is the
// index of the first row to show.
func TabURL(path, tab string, offset int) string {
	params := url.Values{"tab": {tab}}
	if offset > 0 {
		params.Set("from", strconv.Itoa(offset))
	}
	return BuildURL(path, params)
}

// RowFormURL returns a URL that opens a command's form inside a list of cases, in the row of one case. The arguments
// are the list's current URL, the case's number and the command's event name. If [ParseListURL] does not accept the
// list's URL, the form opens on the case's own page instead.
func RowFormURL(list, number, event string) string {
	path, params := ParseListURL(list)
	if path == "" {
		return FormURL(number, event)
	}
	params.Set("case", number)
	params.Set("do", event)
	return RowURL(path, params, number)
}

// RowURL returns the URL of a list of cases. For the worklist (path "/"), which can be long, it adds a fragment that
// scrolls to the case with the given number.
func RowURL(path string, params url.Values, number string) string {
	if path == "/" {
		return BuildURL(path, params) + "#" + number
	}
	return BuildURL(path, params)
}
