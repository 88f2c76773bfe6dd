package cli

import (
	"net/url"
	"os"
	"regexp"
	"strings"
)

// redacted replaces a password in output.
const redacted = "xxxxx"

// Redact returns db without its password.
func Redact(db string) string {
	if isMalformedAddress(db) {
		return "…"
	}
	if !IsPostgres(db) {
		return db
	}
	u, err := url.Parse(db)
	if err != nil {
		return "postgres://…"
	}
	q := u.Query()
	for name := range q {
		if strings.Contains(strings.ToLower(name), "password") {
			q.Set(name, redacted)
			u.RawQuery = q.Encode()
		}
	}
	return u.Redacted()
}

// RedactError wraps err so that its message does not contain the password of db.
func RedactError(db string, err error) error {
	u, parsed := url.Parse(db)
	if parsed != nil || !IsPostgres(db) {
		return err
	}
	text := strings.ReplaceAll(err.Error(), db, Redact(db))
	password, _ := u.User.Password()
	for _, secret := range []string{password, u.Query().Get("password"), u.Query().Get("sslpassword"), os.Getenv("PGPASSWORD")} {
		if secret != "" {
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

// scrubPasswords removes the passwords of addresses from a message, because a user may type an address in any argument.
func scrubPasswords(text string) string {
	text = passwordInAddress.ReplaceAllString(text, "${1}"+redacted+"@")
	return passwordInQuery.ReplaceAllString(text, "${1}"+redacted)
}
