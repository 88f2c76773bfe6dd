package main

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/procedures"
)

func TestAuditorDownloadsAreCompleteAndNameNoCitizen(t *testing.T) {
	st := memory.New(memory.Config{Virtual: true})
	eng, err := openEngine(t.Context(), engine.Config{Store: st, SystemClock: shiftedNow, Language: i18n.VI})
	must(t, err)
	file, err := procedures.District("phuong-hoan-kiem")
	must(t, err)
	files := []source.File{{Name: "phuong-hoan-kiem.yaml", Text: file}}
	_, err = admin.For(eng.Operator()).LoadDistricts(t.Context(), files, admin.LoadOptions{})
	must(t, err)
	file, err = procedures.District("xa-dong-anh")
	must(t, err)
	files = []source.File{{Name: "xa-dong-anh.yaml", Text: file}}
	_, err = admin.For(eng.Operator()).LoadDistricts(t.Context(), files, admin.LoadOptions{})
	must(t, err)
	scan := strings.Repeat("A", 86)
	_, err = eng.Operator().InDistrict("phuong-hoan-kiem").OpenCase(t.Context(), engine.Opening{Procedure: "certified-copy", Command: engine.Command{
		Actor: "diep",
		Input: map[string]any{"requester": "Nguyễn Văn A", "copies": "2", "original": scan, "copy": scan},
	}})
	must(t, err)
	a := &app{&cli.App{Now: shiftedNow, Out: io.Discard, Err: io.Discard}}
	var log, db bytes.Buffer
	must(t, a.newBackend(eng, st).Export(t.Context(), &log, "xes", "phuong-hoan-kiem", i18n.VI))
	must(t, a.newBackend(eng, st).Export(t.Context(), &db, "db", "phuong-hoan-kiem", i18n.VI))

	r, err := gzip.NewReader(&log)
	must(t, err)
	xes, err := io.ReadAll(r)
	must(t, err)
	if !bytes.Contains(xes, []byte("certified-copy")) || bytes.Contains(append(xes, db.Bytes()...), []byte("Nguyễn Văn A")) {
		t.Errorf("%d bytes lack the case, or name the citizen", len(xes))
	}
	name := filepath.Join(t.TempDir(), "a.db")
	must(t, os.WriteFile(name, db.Bytes(), 0o600))
	there, err := a.OpenStore(t.Context(), name, cli.ReadOnly, false)
	must(t, err)
	defer there.Close()
	if all, err := there.Districts(t.Context()); err != nil || len(all) != 1 {
		t.Errorf("the copy of one ward has %+v, %v", all, err)
	}
	if v, err := audit.Replay(t.Context(), there, audit.Options{}); err != nil || !v.OK || v.Cases != 1 {
		t.Errorf("audit of the copy = %+v, %v; want OK with one case", v, err)
	}
}
