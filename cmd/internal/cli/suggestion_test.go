package cli

import (
	"testing"

	"github.com/motcua/motcua/engine/i18n"
)

func TestSuggestedCommandUsesSameDatabase(t *testing.T) {
	const see = "see motcua case show CASE"
	for _, test := range []struct{ db, message, want string }{
		{"ward.db", see, "see motcua case show --db ward.db CASE"},
		{"o'clock.db", see, `see motcua case show --db 'o'\''clock.db' CASE`},
		{"postgres://an:secret@host/motcua", see, "see motcua case show --db URL CASE"},
		{"a/b.db", "motcua migrate, or motcua restore FILE", "motcua migrate --db a/b.db, or motcua restore --db a/b.db FILE"},
		// These commands fill another database, already name one, or use none.
		{"a.db", "motcua restore FILE --district DISTRICT", "motcua restore FILE --district DISTRICT"},
		{"a.db", `motcua restore "my copy.db" --db "a.db"`, `motcua restore "my copy.db" --db "a.db"`},
		{"a.db", "motcua migrate --virtual-clock", "motcua migrate --virtual-clock"},
		{"a.db", "motcua district new NAME", "motcua district new NAME"},
	} {
		app := &App{DB: test.db, Lang: i18n.EN}
		if got := app.WithDB(test.message); got != test.want {
			t.Errorf("with --db %s, the message is %q, want %q", test.db, got, test.want)
		}
	}
}
