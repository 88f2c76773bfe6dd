package postgres

import (
	"net/url"
	"regexp"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// URLError reports why Config.URL cannot be used. It matches [store.ErrInvalid], and never quotes a password.
type URLError struct{ Reason error }

// Error returns the text of the reason.
func (e *URLError) Error() string { return "invalid database URL: " + e.Reason.Error() }

// Unwrap returns the reason and [store.ErrInvalid].
func (e *URLError) Unwrap() []error { return []error{e.Reason, store.ErrInvalid} }

var (
	errScheme   = i18n.NewError("it must start with postgres://")
	errHost     = i18n.NewError("its host, port or database name is malformed; write it like postgres://motcua@localhost:5432/motcua")
	errPassword = i18n.NewError("percent-encode the special characters in its password, such as %s, or put the password in PGPASSWORD instead",
		"# → %23, / → %2F, ? → %3F, % → %25")
	errParameters = i18n.NewError("write its parameters like ?name=value&name=value, and percent-encode the special characters in their values")
)

// endOfPassword matches an "@" in a URL's query that is not part of a value.
var endOfPassword = regexp.MustCompile(`(^|&)[^=]*@`)

// parseURL parses a postgres:// URL. It does not return the errors of package url, because they quote the password.
func parseURL(rawURL string) (*url.URL, error) {
	scheme, rest, _ := strings.Cut(rawURL, "://")
	if !strings.EqualFold(scheme, "postgres") && !strings.EqualFold(scheme, "postgresql") {
		return nil, errScheme
	}
	if _, err := url.Parse("//" + rest[strings.LastIndex(rest, "@")+1:]); err != nil { // without user and password
		return nil, errHost
	}

	parsed, err := url.Parse(rawURL)
	if err != nil {
		return nil, errPassword
	}
	// A "#", "/" or "?" in the password can also give a valid URL: an:12/34@db names port 12 of the host "an".
	isCutShort := strings.Contains(parsed.EscapedPath(), "@") || endOfPassword.MatchString(parsed.RawQuery)
	if isCutShort || strings.Contains(rawURL, "#") {
		return nil, errPassword
	}
	if _, err := url.ParseQuery(parsed.RawQuery); err != nil { // URL.Query would drop the parameter in silence
		return nil, errParameters
	}
	return parsed, nil
}
