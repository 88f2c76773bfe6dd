package cli

import (
	"net/url"
	"os"
	"regexp"
	"strings"
)

// redacted replaces a password in output.
const redacted = "xxxxx"

// Redact returns db with the passwords that it finds there hidden. A malformed address is hidden whole, because its
// password cannot be located.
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

	query, err := url.ParseQuery(address.RawQuery)
	if err != nil {
		return "postgres://…" // query lacks the malformed parameter, which may be a password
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

// RedactError wraps err so that its message does not contain the password of db. It returns err unchanged unless db is
// a PostgreSQL address. If the address cannot be parsed, its password is unknown, so only exact copies of the whole
// address are hidden.
func RedactError(db string, err error) error {
	if !IsPostgres(db) {
		return err
	}

	text := strings.ReplaceAll(err.Error(), db, Redact(db))
	address, parseErr := url.Parse(db)
	if parseErr != nil {
		return &redactedError{text, err}
	}

	// A driver may quote a password apart from its address, and also takes one from the environment.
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

// scrubPasswords removes the passwords of addresses from a message, because a user may type an address in any argument.
func scrubPasswords(text string) string {
	text = passwordInAddress.ReplaceAllString(text, "${1}"+redacted+"@")
	return passwordInQuery.ReplaceAllString(text, "${1}"+redacted)
}
