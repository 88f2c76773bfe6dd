package web

import "regexp"

//i18n:keep vocabulary
var trailingIfAny = regexp.MustCompile(`(?i)(,\s*(nếu có|if any)|\s+\((nếu có|if any)\))\.?$`)

// TrimIfAny removes a final "if any" from the title of an optional input, for a page that adds those words itself.
// Titles that are copied from legal texts often end with them.
func TrimIfAny(title string) string { return trailingIfAny.ReplaceAllString(title, "") }
