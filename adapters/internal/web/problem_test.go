package web_test

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/calendar/timetext"
	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
)

func TestClassifyMapsErrorsToCodeAndHTTPStatus(t *testing.T) {
	_, unparsed := timetext.ParseAsOf("soon", calendar.Vietnam.Zone())
	for _, c := range []struct {
		err    error
		code   string
		status int
	}{
		{&errs.Error{Kind: errs.ErrUnauthenticated}, "signed_out", http.StatusUnauthorized},
		{&errs.Error{Kind: errs.ErrDenied}, "denied", http.StatusForbidden},
		{&errs.Error{Kind: signin.ErrTooManyAttempts}, "guessing", http.StatusTooManyRequests},
		{fmt.Errorf("wrapped: %w", &errs.Error{Kind: errs.ErrNotFound}), "not_found", http.StatusNotFound},
		{&errs.Error{Kind: errs.ErrConflict}, "conflict", http.StatusConflict},
		{&errs.Error{Kind: errs.ErrInvalid}, "invalid", http.StatusUnprocessableEntity},
		{&errs.Error{Kind: errs.ErrCorrupt}, "corrupt", http.StatusInternalServerError},
		{&errs.Error{Kind: errs.ErrUnavailable}, "unavailable", http.StatusServiceUnavailable},
		{&errs.RefusedError{
			Err:    &casefile.Refusal{Code: casefile.CodeStale},
			Detail: view.RefusalDetail{Code: casefile.CodeStale},
		}, "stale", http.StatusPreconditionFailed}, // though it is an ErrConflict
		{unparsed, "invalid", http.StatusUnprocessableEntity},
		{errors.New("a bug"), "failed", http.StatusInternalServerError},
	} {
		if code, status := web.Classify(c.err); code != c.code || status != c.status {
			t.Errorf("%s, %d; want %s, %d", code, status, c.code, c.status)
		}
	}
}

func TestEveryRefusalCodeHasHTTPStatusAndTitle(t *testing.T) {
	f, err := parser.ParseFile(token.NewFileSet(), "../../../engine/domain/casefile/refusal.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	ast.Inspect(f, func(node ast.Node) bool {
		v, ok := node.(*ast.ValueSpec)
		if !ok || !strings.HasPrefix(v.Names[0].Name, "Code") {
			return true
		}
		n++
		code, err := strconv.Unquote(v.Values[0].(*ast.BasicLit).Value)
		if status, title := web.Status(code), web.Title(code); err != nil || status < 400 || status >= 500 || title.IsZero() {
			t.Errorf("%s: status %d, %q, %v", v.Names[0].Name, status, title, err)
		}
		return true
	})
	if n == 0 {
		t.Error("no code was found")
	}
}
