package cli

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// suggestion matches the name of a command that a message suggests, if the command uses a database.
	suggestion = regexp.MustCompile(
		`motcua ((case|catalogue|recover|token|webhook) [a-z]+|district (cancel|list|load|show)|audit replay|migrate|restore)`)
	// forOtherDB matches a suggestion that creates or fills another database, or that already has --db.
	forOtherDB = regexp.MustCompile(`^motcua (migrate --virtual-clock|restore .* --(db|district) )`)
)

// WithDB adds --db to the commands that message suggests, so that they use the same database as the running command.
// For example, "see motcua case list" becomes "see motcua case list --db ward.db". It adds nothing if the database is
// the default. A PostgreSQL URL may contain a password, so it is replaced by a placeholder.
func (a *App) WithDB(message string) string {
	if a.DB == a.defaultDB {
		return message
	}
	db := ShellQuote(a.DB)
	if IsPostgres(a.DB) {
		db = a.Tr("placeholder::URL")
	}

	for _, span := range slices.Backward(suggestion.FindAllStringIndex(message, -1)) {
		if start, end := span[0], span[1]; !forOtherDB.MatchString(message[start:]) {
			message = message[:end] + " --db " + db + message[end:]
		}
	}
	return message
}

// ShellQuote quotes s for a POSIX shell, unless it contains only safe characters.
func ShellQuote(s string) string {
	if regexp.MustCompile(`[^\w./-]`).MatchString(s) {
		return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
	}
	return s
}
