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

// ErrOf returns the error of a call that has two results.
func ErrOf[T any](_ T, err error) error { return err }

// RefusalCode returns the code of a refusal, or the text of any other error.
func RefusalCode(err error) string {
	var r *errs.RefusedError
	if errors.As(err, &r) {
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

// Replaced returns file with replacement for the first occurrence of old. It panics if old does not occur.
func Replaced(file, old, replacement string) string {
	if !strings.Contains(file, old) {
		panic(old + " is not in the file")
	}
	return strings.Replace(file, old, replacement, 1)
}

// ItemsText returns the names and values of stored items as one text, in which a test can search for what must not be
// stored.
func ItemsText(items []store.Item) string {
	var text strings.Builder
	for _, item := range items {
		fmt.Fprintf(&text, "%s %s %s %s\n", item.District, item.Kind, item.Name, item.Value)
	}
	return text.String()
}
