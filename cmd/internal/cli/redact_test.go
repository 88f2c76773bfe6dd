package cli

import (
	"database/sql"
	"strings"
	"testing"
)

// The store accepts a list of hosts that package url does not, and the driver's error quotes such an address.
func TestPasswordIsRedactedFromErrorQuotingUnparsableDatabaseURL(t *testing.T) {
	const db = "postgres://an:top'secret@one:5432,two/d"
	pool, err := sql.Open("postgres", db+"?binary_parameters=yes")
	if err == nil {
		defer pool.Close()
		err = pool.Ping()
	}
	if err == nil {
		t.Fatal("the driver accepts the address")
	}

	if printed := scrubPasswords(RedactError(db, err).Error()); strings.Contains(printed, "secret") {
		t.Errorf("redacted error = %q, want no password", printed)
	}
}
