package long

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"reflect"
	"runtime"
	"runtime/debug"
	"slices"
	"testing"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/adapters/webui"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// A quadratic cost makes four times the entries allocate up to sixteen times as much.
func TestAllocationsGrowNoFasterThanTheJournal(t *testing.T) {
	const short, long, tolerated = 200, 800, 5.0
	// In these kinds the case stays on one task. A decision reads all the task's visits, and an audit repeats every
	// decision, so the audit is known to be quadratic; see "Limits" in the guide to cases.
	oneTask := []string{"supplements", "forwards", "assignments"}
	all := append([]string{
		"notes", "returns", "requests", "repeats", "corrections", "payments", "refunds", "undos", "suspensions",
	}, oneTask...)
	for _, kind := range testenv.Choose([]string{"returns", "corrections", "assignments"}, all) {
		t.Run(kind, func(t *testing.T) {
			w := newWard(t)
			w.grow(runs[kind], short)
			before := w.costs()
			w.grow(runs[kind], long)

			for reader, cost := range w.costs() {
				if reader == "audit" && slices.Contains(oneTask, kind) {
					continue
				}
				if was := before[reader]; cost.bytes > tolerated*was.bytes || cost.objects > tolerated*was.objects {
					t.Errorf("%s allocates %+v for %d entries, and %+v for %d", reader, was, short, cost, long)
				}
			}
		})
	}
}

type allocations struct{ bytes, objects float64 }

// costs returns what each of the readers allocates.
func (w *ward) costs() map[string]allocations {
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))

	costs := map[string]allocations{}
	for _, name := range slices.Sorted(maps.Keys(readers)) {
		// Two collections empty every sync.Pool. A reader that happened to find a history in one would seem far cheaper.
		runtime.GC()
		runtime.GC()

		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		readers[name](w)
		runtime.ReadMemStats(&after)
		costs[name] = allocations{float64(after.TotalAlloc - before.TotalAlloc), float64(after.Mallocs - before.Mallocs)}
	}
	return costs
}

// countingStore counts the personal values that are read from it.
type countingStore struct {
	*memory.Store
	values int
}

func (s *countingStore) Private(ctx context.Context, district string, ids []uuid.UUID) ([][]store.PrivateValue, error) {
	values, err := s.Store.Private(ctx, district, ids)
	s.values += len(slices.Concat(values...))
	return values, err
}

// A backup writes 512 changes at a time, so this case spans three batches.
func TestBackupReadsThePersonalValuesOfALongCaseOnce(t *testing.T) {
	w := newWard(t)
	w.grow(runs["files"], 10)
	w.grow(runs["notes"], 1200)
	id := uuid.MustParse(w.id)
	want, err := store.PrivateOf(t.Context(), w.Store, "ward", id)
	testcity.Must(t, err)

	counting := &countingStore{Store: w.Store.(*memory.Store)}
	source, to := openWard(t, counting, w.files), memory.New(memory.Config{Virtual: true})
	counting.values = 0
	result, err := backup.Write(t.Context(), source.Engine, to, backup.Options{Attachments: &memory.Attachments{}})
	testcity.Must(t, err)
	if counting.values != len(want) || result.Attachments != 9 || len(result.Damaged) > 0 {
		t.Errorf("the backup read %d values, want %d; its result is %+v", counting.values, len(want), result)
	}

	got, err := store.PrivateOf(t.Context(), to, "ward", id)
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("the backup has %d of %d values, or other ones: %v", len(got), len(want), err)
	}
}

// The step of 2 working days is due on the same day as if the case had been sent back only once.
func TestStepThatIsDoneAgainAndAgainStillGetsItsWholeLimit(t *testing.T) {
	w := newWard(t)
	w.grow(runs["returns"], 300) // a command takes a minute, so it is still Monday 2 March
	if due := w.CaseOf("ward", key).Step.LastDay; due.String() != "2026-03-04" {
		t.Errorf("the step is due on %v, want Wednesday 4 March", due)
	}
	w.CheckAudit()
}

// readers holds the ways of reading the long case, and one command.
var readers = map[string]func(w *ward){
	"case": func(w *ward) {
		doc, err := w.AsOfficer("ward", "dana").Case(w.T.Context(), key)
		testcity.Must(w.T, err)
		testcity.Must(w.T, testcity.ErrOf(json.Marshal(doc)))
		render.Text(doc, i18n.EN)
	},
	"page":    func(w *ward) { w.page("/cases/" + w.number + "?history") },
	"control": func(w *ward) { w.page("/cases/" + w.number + "/control_sheet") },
	"receipt": func(w *ward) { w.page("/cases/" + w.number + "/receipt") },
	"counter": func(w *ward) { w.page("/reception") },
	"logbook": func(w *ward) { w.page("/register?on=2026-03&to=2026-04") },
	"fees":    func(w *ward) { w.page("/fees.xlsx?on=2026-03&to=2026-04") },
	"list": func(w *ward) {
		testcity.Must(w.T, testcity.ErrOf(w.Cases(w.T.Context(), view.Query{Procedure: "permit", Details: true})))
	},
	"look-up": func(w *ward) {
		receipt, err := w.ReceiptCode(w.T.Context(), key)
		testcity.Must(w.T, err)
		client, err := applicant.WithReceipt(w.T.Context(), w.Engine, receipt.Number, receipt.Code)
		testcity.Must(w.T, err)
		testcity.Must(w.T, testcity.ErrOf(client.Case(w.T.Context(), receipt.Number)))
	},
	"report": func(w *ward) { w.WardReport(report.ReportQuery{}) },
	"proof": func(w *ward) {
		testcity.Must(w.T, testcity.ErrOf(audit.For(w.Client).Prove(w.T.Context(), key, audit.ProofOptions{})))
	},
	"audit": func(w *ward) { w.CheckAudit() },
	"backup": func(w *ward) {
		to, options := memory.New(memory.Config{Virtual: true}), backup.Options{Attachments: &memory.Attachments{}}
		testcity.Must(w.T, testcity.ErrOf(backup.Write(w.T.Context(), w.Engine, to, options)))
	},
	"summary": func(w *ward) {
		w.do("cleo", engine.Note, w.because())
		testcity.Must(w.T, w.RunOnce(w.T.Context()))
	},
}

// page gets a web page as the head of the desk.
func (w *ward) page(address string) {
	access, err := signin.New(w.Engine, signin.Config{})
	testcity.Must(w.T, err)
	caller := func(context.Context) (view.Identity, bool) {
		return view.Identity{District: "ward", Officer: "dana"}, true
	}
	pages, err := webui.New(w.Engine, webui.Config{Access: access, Caller: caller, IsInternal: true})
	testcity.Must(w.T, err)

	response := httptest.NewRecorder()
	pages.ServeHTTP(response, httptest.NewRequestWithContext(w.T.Context(), http.MethodGet, "http://localhost"+address, nil))
	if response.Code != http.StatusOK {
		w.T.Errorf("%s: status %d", address, response.Code)
	}
}
