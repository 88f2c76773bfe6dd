package testcity

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/store"
)

// Must fails the test at once if err is not nil.
func Must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// ErrOf discards the first of two results and returns the error, so that a test can write Must(t, ErrOf(f())).
func ErrOf[T any](_ T, err error) error { return err }

// RefusalCode returns the code of an [errs.RefusedError], with which the engine refuses a command. For any other error
// it returns the error's text, and for nil it returns "<nil>".
func RefusalCode(err error) string {
	if r, ok := errors.AsType[*errs.RefusedError](err); ok {
		return string(r.Detail.Code)
	}
	return fmt.Sprint(err)
}

// Deref returns *p, or the zero value if p is nil.
func Deref[T any](p *T) (v T) {
	if p != nil {
		v = *p
	}
	return v
}

// Replaced is like strings.Replace(file, old, replacement, 1), but panics if file does not contain old. A test
// therefore cannot silently use the unchanged text.
func Replaced(file, old, replacement string) string {
	if !strings.Contains(file, old) {
		panic(old + " is not in the file")
	}
	return strings.Replace(file, old, replacement, 1)
}

// ItemsText formats a store's key-value items as text, one per line. A test can search the text for data that must not
// be stored.
func ItemsText(items []store.Item) string {
	var text strings.Builder
	for _, item := range items {
		fmt.Fprintf(&text, "%s %s %s %s\n", item.District, item.Kind, item.Name, item.Value)
	}
	return text.String()
}
