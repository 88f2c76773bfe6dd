package cli

import (
	"net/url"
	"os"
	"regexp"
	"strings"
)

// redacted replaces a password in output.
const redacted = "xxxxx"

// Redact returns a database's URL or file name in a form that is safe to print, with any passwords replaced by "xxxxx".
// A malformed address is hidden entirely, because its password cannot be located.
func Redact(db string) string {
	if isMalformedAddress(db) {
		return "…"
	}
	if !IsPostgres(db) {
		return db // a file name has no password
	}

	address, err := url.Parse(db)
	if err != nil {
		return "postgres://…" // the password cannot be located here either
	}

	// An unescaped "#", "/" or "?" in the password makes the rest of it look like another part of the URL.
	if strings.Contains(db, "#") || strings.Contains(address.Path+address.RawQuery, "@") {
		return "postgres://…"
	}

	query, err := url.ParseQuery(address.RawQuery)
	if err != nil {
		return "postgres://…" // the parameter that could not be parsed may be a password
	}

	// URL.Redacted hides only the password before the host, and not parameters such as password and sslpassword.
	for name := range query {
		if strings.Contains(strings.ToLower(name), "password") {
			query.Set(name, redacted)
			address.RawQuery = query.Encode()
		}
	}
	return address.Redacted()
}

// RedactError wraps err so that its message does not reveal the password in the PostgreSQL URL db. It returns err
// unchanged if db is not such a URL. If the URL cannot be parsed, the password is unknown, so only exact copies of the
// whole URL are hidden.
func RedactError(db string, err error) error {
	if !IsPostgres(db) {
		return err
	}

	text := strings.ReplaceAll(err.Error(), db, Redact(db))
	address, parseErr := url.Parse(db)
	if parseErr != nil {
		return &redactedError{text, err}
	}

	// The driver's message may quote a password on its own, including one from the environment.
	password, _ := address.User.Password()
	query := address.Query()
	secrets := []string{password, query.Get("password"), query.Get("sslpassword"), os.Getenv("PGPASSWORD")}
	for _, secret := range secrets {
		if secret != "" { // the empty string would match between all characters
			text = strings.ReplaceAll(text, secret, redacted)
		}
	}
	return &redactedError{text, err}
}

type redactedError struct {
	text string
	err  error
}

func (d *redactedError) Error() string { return d.text }
func (d *redactedError) Unwrap() error { return d.err }

var (
	passwordInAddress = regexp.MustCompile(`(?i)(postgres(?:ql)?://[^\s"':/@]*:)[^\s"']*@`)
	passwordInQuery   = regexp.MustCompile(`(?i)(password=)[^\s"'&]+`)
)

// scrubPasswords hides the passwords of any PostgreSQL URLs and "password=" parameters in text. Every error message
// needs this, because a user may type a URL in any argument, and errors quote arguments.
func scrubPasswords(text string) string {
	text = passwordInAddress.ReplaceAllString(text, "${1}"+redacted+"@")
	return passwordInQuery.ReplaceAllString(text, "${1}"+redacted)
}
