package server_test

import (
	"bytes"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// The pages and the API must write the same log line.
func TestEveryAccessToPersonalValuesIsLogged(t *testing.T) {
	ctx := t.Context()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	var log bytes.Buffer
	logger := slog.New(slog.NewTextHandler(&log, nil))
	eng, err := engine.Open(ctx, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Calendars: procedures.Calendar, Log: logger, AccessLog: logger,
		Procedures: func(string) ([]byte, error) { return []byte(permit), nil },
		Builtins:   engine.AllBuiltins(),
	})
	check(err)
	check(eng.Advance(ctx, time.Date(2026, 11, 16, 2, 0, 0, 0, time.UTC)))
	for _, file := range districtFiles {
		files := []source.File{{Name: "district.yaml", Text: []byte(file)}}
		_, err := admin.For(eng.Operator()).LoadDistricts(ctx, files, admin.LoadOptions{})
		check(err)
	}
	opened, err := eng.As(view.Identity{District: "xa-a", Officer: "an"}).OpenCase(ctx, engine.Opening{
		Procedure: "permit", Command: engine.Command{
			Input: map[string]any{"unit": "land", "owner": "Nguyen secret1x", "phone": "secret2x", "floors": "1"},
		},
	})
	check(err)
	s, err := server.New(ctx, server.Settings{}, server.Backend{Engine: eng}, logger)
	check(err)
	auth, err := signin.New(eng, signin.Config{})
	check(err)

	at, shown := "/cases/"+opened.Number, 0
	for _, reader := range readers {
		district, officer, _ := strings.Cut(reader, "/")
		session, _, err := auth.StartSession(ctx, district, officer)
		check(err)
		for _, path := range []string{
			"/", "/cases", "/cases?q=nguyen", at, at + "?entry=1", at + "/receipt", at + "/control-sheet", at + "/correct",
			"/api/v1/cases", "/api/v1/find?text=nguyen", "/api/v1" + at, "/api/v1" + at + "/values",
		} {
			log.Reset()
			r, response := httptest.NewRequest(http.MethodGet, "http://localhost"+path, nil), httptest.NewRecorder()
			r.AddCookie(&http.Cookie{Name: "motcua", Value: session})
			s.Handler.ServeHTTP(response, r)
			isLogged := strings.Contains(log.String(), `msg="personal values were read" who=`+reader+" channel=sign-in case="+opened.Case)
			isShown := secretPattern.Match(response.Body.Bytes())
			if isShown {
				shown++
			}
			if isShown && !isLogged || isLogged && response.Code == http.StatusNotFound || secretPattern.Match(log.Bytes()) {
				t.Errorf("%s by %s: shown %t, and logged as %s", path, reader, isShown, &log)
			}
		}
	}
	if shown < 8 {
		t.Errorf("only %d answers had a personal value", shown)
	}
}
