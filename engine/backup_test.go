package engine_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/seal"
	"github.com/motcua/motcua/engine/store"
)

// backup makes a backup that must pass an audit.
func (c *city) backup(how backup.Options) *city {
	c.t.Helper()
	to := memory.New(memory.Config{Virtual: true})
	made, err := backup.Write(c.t.Context(), c.Engine, to, how)
	if err != nil {
		c.t.Fatal(err)
	}
	if err := backup.Verify(c.t.Context(), to, made); err != nil {
		c.t.Fatal(err)
	}
	is := reopen(c.t, to, nil)
	if !how.ForAudit {
		is.checkAudit()
	}
	return is
}

// Many callers work and erase while backups are made. Each backup passes an audit, and
// its logs are a prefix of the original's.
func TestABackupAmongCommands(t *testing.T) {
	c := virtualCity(t)
	const callers, each = 6, 10
	done, copying := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(done)
		_, errs := together(callers, func(i int) (engine.Result, error) {
			for n := range each {
				if n == each/2 {
					<-copying // so that some copies begin amid the work, however quick that is
				}
				a, err := c.OpenCase(t.Context(), opening(fmt.Sprint(i, " ", n)))
				if err == nil && n%2 > 0 {
					_, err = c.Do(t.Context(), a.Case, engine.Command{Event: "consult", Actor: "an", At: monday.Add(time.Hour)})
				}
				if erase := erasure("name"); err == nil && n%3 == 0 {
					erase.At = monday.Add(time.Hour)
					_, err = c.Do(t.Context(), a.Case, erase)
				}
				if err == nil {
					err = c.RunOnce(t.Context())
				}
				if err != nil {
					return a, err
				}
			}
			return engine.Result{}, nil
		})
		if err := errors.Join(errs...); err != nil {
			t.Error(err)
		}
	}()
	var copies []*city
	for working := true; working; {
		select {
		case <-done:
			working = false
		case copying <- struct{}{}:
		default:
		}
		copies = append(copies, c.backup(backup.Options{}))
	}
	if len(copies) < 3 {
		t.Errorf("%d copies were made meanwhile", len(copies)-1)
	}
	for _, is := range copies {
		for _, district := range []string{"ward", "police"} {
			theirs := is.log(district)
			if ours := c.log(district); len(theirs) > len(ours) || !reflect.DeepEqual(theirs, ours[:len(theirs)]) {
				for i := range theirs {
					if i >= len(ours) || !reflect.DeepEqual(theirs[i], ours[i]) {
						t.Errorf("%s: the copy has another entry at %d of %d, %d: %+v", district, i+1, len(ours), len(theirs), theirs[i])
						break
					}
				}
			}
		}
	}
	last := copies[len(copies)-1]
	now := monday.Add(time.Hour)
	if want, got := c.asOf(now).snapshot(), last.asOf(now).snapshot(); len(want) < callers*each || !reflect.DeepEqual(want, got) {
		t.Errorf("the copy tells of %d cases otherwise", len(got))
	}
}

func (c *city) log(district string) (all []store.Record) {
	c.t.Helper()
	for rec, err := range c.store.Log(c.t.Context(), district, 0) {
		if err != nil {
			c.t.Fatal(err)
		}
		all = append(all, rec)
	}
	return all
}

// meddlingStore is a store that runs a function when the private values of its second case are
// read.
type meddlingStore struct {
	store.Store
	asked  int
	happen func()
}

func (s *meddlingStore) Private(ctx context.Context, district string, id uuid.UUID) ([]store.PrivateValue, error) {
	if s.asked++; s.asked == 2 {
		s.happen()
	}
	return s.Store.Private(ctx, district, id)
}

// A value that is erased during a backup is not in it, whether it was read already or
// not, and the backup has the entry that says why.
func TestACopyHasNothingThatWasErasedMeanwhile(t *testing.T) {
	c := virtualCity(t)
	cases := []string{c.open("").Case, c.open("").Case}
	from := reopen(t, &meddlingStore{Store: c.store, happen: func() {
		for _, id := range cases {
			if _, err := c.Do(t.Context(), id, erasure("name")); err != nil {
				t.Error(err)
			}
		}
	}}, nil)
	is := from.backup(backup.Options{})
	for _, id := range cases {
		if v := is.caseOf("ward", id); !v.IsReadable || v.Values["name"] != "" {
			t.Errorf("the copy knows %v", v.Values)
		}
	}
}

// Work can continue from a backup: an applicant is recognised, a child's answer arrives,
// and timers fire.
func TestWorkGoesOnFromACopy(t *testing.T) {
	c := virtualCity(t)
	c.open("first")
	parent, child := c.consult(monday.Add(time.Hour))
	is := c.backup(backup.Options{})
	for _, x := range []*city{c, is} {
		if _, err := x.Within("police").Do(t.Context(), child, engine.Command{Event: "agree", Actor: "dung", At: monday.Add(2 * time.Hour), ID: "agree"}); err != nil {
			t.Fatal(err)
		}
		if err := x.Advance(t.Context(), monday.AddDate(0, 0, 9)); err != nil {
			t.Fatal(err)
		}
		if v := x.row("ward", parent); v.State != "sign" {
			t.Errorf("the parent stands at %s", v.State)
		}
		if found := x.listed(engine.Query{Text: "tran thi b"}); len(found) != 2 {
			t.Errorf("%d cases are found by their applicant", len(found))
		}
	}
	if want, got := c.snapshot(), is.snapshot(); !reflect.DeepEqual(want, got) {
		t.Error("the copy went another way")
	}
	is.checkAudit()
}

// An audit copy names nobody, and can be audited.
func TestACopyForAnAuditNamesNobody(t *testing.T) {
	c := virtualCity(t)
	id := c.open("").Case
	is := c.backup(backup.Options{ForAudit: true})
	if v, err := is.store.Private(t.Context(), "ward", uuid.MustParse(id)); err != nil || len(v) > 0 {
		t.Errorf("it knows %v, %v", v, err)
	}
	ours, _ := c.store.Secret(t.Context(), "ward")
	if theirs, err := is.store.Secret(t.Context(), "ward"); err != nil || string(ours) == string(theirs) {
		t.Error("it has the secret", err)
	}
	isSeal := func(n store.Item) bool { _, err := seal.Parse(string(n.Value)); return err == nil }
	if items, err := is.store.Items(t.Context(), "", ""); err != nil || len(slices.DeleteFunc(items, isSeal)) > 0 {
		t.Errorf("it has notes %v, %v", items, err)
	}
	v, err := audit.Store(t.Context(), is.store, nil) // a store in memory cannot say that values were left out
	if err != nil || v.OK || !strings.Contains(v.FirstDiscrepancy.English, "no entry records its erasure") {
		t.Errorf("%+v, %v", v, err)
	}
}

// fileCity is an engine over an empty SQLite file, which can restore.
func fileCity(t *testing.T) *city {
	s, err := sqlite.Open(t.Context(), sqlite.Config{Path: t.TempDir() + "/motcua.db", Mode: sqlite.Create, Virtual: true})
	must(t, err)
	t.Cleanup(func() { _ = s.Close() })
	return reopen(t, s, nil)
}

// unreadableStore is a store whose summaries cannot be read.
type unreadableStore struct{ store.Store }

func (unreadableStore) Summaries(context.Context, store.SummaryQuery) ([]store.Summary, error) {
	return nil, store.ErrUnavailable
}

func TestARestoreThatFailsLeavesNothing(t *testing.T) {
	c, to := virtualCity(t), fileCity(t)
	c.consult(monday.Add(time.Hour))
	if _, _, err := backup.Restore(t.Context(), to.Engine, unreadableStore{c.store}, backup.Options{}); !errors.Is(err, engine.ErrUnavailable) {
		t.Fatal(err)
	}
	if left, err := to.store.Districts(t.Context()); err != nil || len(left) > 0 {
		t.Fatalf("left behind: %v, %v", left, err)
	}
	if _, epochs, err := backup.Restore(t.Context(), to.Engine, c.store, backup.Options{}); err != nil || len(epochs) != 2 {
		t.Fatalf("%v, %v", epochs, err)
	}
	if !reflect.DeepEqual(c.log("ward"), to.log("ward")) || !markedNumber.MatchString(to.open("").Number) {
		t.Error("the log differs, or the next number has no mark")
	}
	to.checkAudit()
}

// A ward neither changes the rules of the province that it joins, nor their wording.
func TestAWardBringsOnlyTheProceduresThatAreMissing(t *testing.T) {
	c := virtualCity(t)
	c.open("")
	for change, want := range map[string]error{"within: 2 working days": engine.ErrInvalid, "title: Ý kiến | Opinion": nil} {
		to := fileCity(t)
		other := strings.Replace(files["opinion"], change, strings.NewReplacer("2", "1", "Opinion", "View").Replace(change), 1)
		_, err := admin.For(to.Within("")).LoadDistrict(t.Context(), engine.File{Name: "police.yaml", Text: []byte(police), Beside: func(name string) ([]byte, error) {
			if name == "opinion" {
				return []byte(other), nil
			}
			return nil, fs.ErrNotExist
		}}, admin.LoadOptions{})
		must(t, err)
		if _, _, err = backup.Restore(t.Context(), to.Engine, c.store, backup.Options{District: "ward"}); !errors.Is(err, want) {
			t.Fatalf("%s: %v", change, err)
		}
		if all, _ := to.store.ListDefinitions(t.Context(), 0); want == nil && len(all) != 2 || string(all[0].Source) != other {
			t.Errorf("%s: %d definitions", change, len(all))
		}
	}
}

// A ward cannot leave in the middle of work with another. Work that is asked of it later waits for its return.
func TestLeavingAndWorkAcrossWards(t *testing.T) {
	c := virtualCity(t)
	_, child := c.consult(monday.Add(time.Hour))
	leave := func(district string) error {
		_, err := backup.Write(t.Context(), c.Engine, memory.New(memory.Config{Virtual: true}), backup.Options{District: district, Leave: true})
		return err
	}
	for _, district := range []string{"ward", "police"} {
		if err := leave(district); !errors.Is(err, engine.ErrConflict) {
			t.Fatalf("%s leaves: %v", district, err)
		}
	}
	_, err := c.Within("police").Do(t.Context(), child, engine.Command{Event: "agree", Actor: "dung", At: monday.Add(2 * time.Hour)})
	must(t, errors.Join(err, c.RunOnce(t.Context()), leave("police")))
	c.do(c.open("").Case, "consult", "an", monday.Add(3*time.Hour))
	must(t, c.RunOnce(t.Context()))
	if _, err := c.tryLoad(strings.Replace(police, "Police", "Guard", 1), admin.LoadOptions{}); !errors.Is(err, engine.ErrConflict) || len(c.rows("police")) != 1 {
		t.Fatalf("a ward that has left is written to: %v", err)
	}
	_, err = backup.BeginEpoch(t.Context(), c.Engine, "police")
	must(t, errors.Join(err, c.RunOnce(t.Context())))
	if len(c.rows("police")) != 2 {
		t.Error("the child is not opened after the return")
	}
	c.checkAudit()
}

// A restore works on several districts at a time, although its transaction has only one connection.
func TestATransactionIsSafeForConcurrentUse(t *testing.T) {
	for name, open := range map[string]func(*testing.T) store.Store{
		"SQLite": func(t *testing.T) store.Store { return fileCity(t).store },
		"PostgreSQL": func(t *testing.T) store.Store {
			s, err := postgres.Open(t.Context(), postgres.Config{URL: pgtest.Start(t), Mode: postgres.Create, Virtual: true})
			must(t, err)
			t.Cleanup(func() { _ = s.Close() })
			return s
		},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, s := t.Context(), open(t)
			_, _, err := backup.Restore(ctx, reopen(t, s, nil).Engine, virtualCity(t).store, backup.Options{})
			must(t, err)
			must(t, s.(store.Atomic).Atomically(ctx, func(view store.Store) error {
				var callers sync.WaitGroup
				for caller := range 8 {
					callers.Go(func() {
						for i := range 50 {
							item := store.Item{Kind: "test", Name: fmt.Sprint(caller), Value: fmt.Append(nil, caller, i)}
							err := view.PutItems(ctx, "ward", []store.Item{item})
							got, getErr := view.Item(ctx, item.Kind, "ward", item.Name)
							all, allErr := view.Districts(ctx)
							if err := errors.Join(err, getErr, allErr); err != nil || !slices.Equal(got, item.Value) || len(all) != 2 {
								t.Errorf("wrote %q, read %q and %d districts: %v", item.Value, got, len(all), err)
								return
							}
						}
					})
				}
				callers.Wait()
				return nil
			}))
		})
	}
}
