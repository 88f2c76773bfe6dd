package eventlog

import (
	"os"
	"testing"

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// sharedLog opens one of the public logs, which are too large to keep in the repository.
func sharedLog(t testing.TB, name string) *os.File {
	t.Helper()
	f, err := os.Open(testenv.Shared(t, "logs/"+name))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.Close() })
	return f
}
