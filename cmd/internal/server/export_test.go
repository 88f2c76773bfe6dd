package server_test

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/cmd/internal/server"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/procedures"
)

func TestAuditorCanDownloadDatabaseCopyWithoutPersonalDataOnlyForOwnDistrict(t *testing.T) {
	ctx := t.Context()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	eng, err := engine.Open(ctx, engine.Config{
		Store:     memory.New(memory.Config{}),
		Calendars: procedures.Calendar,
		Builtins:  engine.AllBuiltins(),
		Language:  "vi",
	})
	check(err)
	for _, district := range []string{"north", "south"} {
		file := "language: 1\ndistrict: " + district + "\ncalendar: vietnam\nroles: {}\nprocedures: {}\n" +
			"units: {office: {title: Văn phòng | Office, head: an, officers: {an: [administrator], em: [auditor]}}}\n"
		files := []source.File{{Name: "district.yaml", Text: []byte(file)}}
		_, err := admin.For(eng.Operator()).LoadDistricts(ctx, files, admin.LoadOptions{})
		check(err)
	}
	backUp := func(_ context.Context, file string, o backup.Options) (render.Backup, error) {
		if !o.ForAudit {
			t.Error("the copy has personal values")
		}
		return render.Backup{}, os.WriteFile(file, []byte(o.District), 0o600)
	}
	backend := server.Backend{Engine: eng, Backup: backUp}
	s, err := server.New(ctx, server.Settings{}, backend, slog.New(slog.DiscardHandler))
	check(err)
	auth, err := signin.New(eng, signin.Config{})
	check(err)
	for _, c := range []struct{ officer, query, gets string }{
		{"em", "", "north"}, {"em", "?district=north", "north"}, {"em", "?district=", "north"}, {"em", "?district=south", ""}, {"an", "", ""},
	} {
		session, _, err := auth.StartSession(ctx, "north", c.officer)
		check(err)
		r, response := httptest.NewRequest(http.MethodGet, "http://localhost/audit/export/db"+c.query, nil), httptest.NewRecorder()
		r.AddCookie(&http.Cookie{Name: "motcua", Value: session})
		s.Handler.ServeHTTP(response, r)
		if c.gets == "" && response.Code != http.StatusForbidden || c.gets != "" && response.Body.String() != c.gets {
			t.Errorf("%s asks for %q and gets %d, %.40q", c.officer, c.query, response.Code, response.Body)
		}
	}
}
