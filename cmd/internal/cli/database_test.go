package cli

import (
	"errors"
	"strings"
	"testing"
)

// A password in an address is printed nowhere.
func TestRedactRemovesPasswords(t *testing.T) {
	for where, want := range map[string]string{
		"city.db":                                "city.db",
		"postgres://an@h/d":                      "postgres://an@h/d",
		"postgres://an:secret@h/d":               "postgres://an:xxxxx@h/d",
		"POSTGRES://an:secret@h/d":               "postgres://an:xxxxx@h/d",
		"postgresql://h/d?password=secret":       "postgresql://h/d?password=xxxxx",
		"postgresql://h/d?sslpassword=secret":    "postgresql://h/d?sslpassword=xxxxx",
		"postgres://an:secret@h:port/d":          "postgres://…",
		"postgres://an:sec%ret@h/d":              "postgres://…",
		"postgres://an:secret@h/d?sslmode=x":     "postgres://an:xxxxx@h/d?sslmode=x",
		"postgres:an:secret@h/d":                 "…",
		"postgres:/an:secret@h/d":                "…",
		"mysql://an:secret@h/d":                  "…",
		"host=h dbname=d password=secret user=a": "…",
	} {
		if got := Redact(where); got != want {
			t.Errorf("%s is shown as %s, want %s", where, got, want)
		}
	}
	err := RedactError("postgres://an:secret@h/d", errors.New("cannot reach postgres://an:secret@h/d as an/secret"))
	if strings.Contains(err.Error(), "secret") {
		t.Error(err)
	}
}
