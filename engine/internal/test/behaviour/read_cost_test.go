package behaviour

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
)

// journalCounter counts the journals that are read from a store.
type journalCounter struct {
	store.Store
	journals atomic.Int64
}

func (s *journalCounter) Load(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	s.journals.Add(int64(len(keys)))
	return s.Store.Load(ctx, keys)
}

// openNamed opens a permit for each name, a second apart, and returns the cases' ids.
func openNamed(c *City, names []string) (ids []string) {
	for i, name := range names {
		o := PermitOpening("")
		o.Applicant, o.Input["name"], o.At = "", name, Monday.Add(time.Duration(i+1)*time.Second)
		result, err := c.OpenCase(c.T.Context(), o)
		Must(c.T, err)
		ids = append(ids, result.Case)
	}
	Must(c.T, c.RunOnce(c.T.Context()))
	return ids
}

// leavingStore cancels the caller's context once it has read a journal.
type leavingStore struct {
	store.Store
	leave context.CancelFunc
}

func (s *leavingStore) Load(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	if s.leave != nil {
		defer s.leave()
	}
	return s.Store.Load(ctx, keys)
}

func TestCaseIsNotDescribedForACallerWhoHasLeft(t *testing.T) {
	leaving := &leavingStore{Store: memory.New(memory.Config{Virtual: true})}
	c := CityWith(t, engine.Config{Store: leaving}, ProcedureTexts["permit"])
	id := openNamed(c, []string{"Lê An"})[0]

	ctx, leave := context.WithCancel(t.Context())
	leaving.leave = leave
	if _, err := c.Case(ctx, id); !errors.Is(err, context.Canceled) {
		t.Errorf("reading the case gives %v, want %v", err, context.Canceled)
	}
}

func TestSearchLoadsFewMoreCasesThanItsPageShows(t *testing.T) {
	counter := &journalCounter{Store: memory.New(memory.Config{Virtual: true})}
	c := CityWith(t, engine.Config{Store: counter}, ProcedureTexts["permit"])
	openNamed(c, slices.Repeat([]string{"Nguyễn Văn An", "Nguyễn Văn Anh"}, 50))

	for _, text := range []string{"nguyen", "Nguyễn", "Nguyễn Văn An", "nguyen van anh"} {
		counter.journals.Store(0)
		found, err := c.Cases(t.Context(), view.Query{Text: text, Limit: 1})
		Must(t, err)
		if n := counter.journals.Load(); len(found.Cases) != 1 || n > 6 {
			t.Errorf("a search for %q lists %d cases and loads %d, want 1 and at most 6", text, len(found.Cases), n)
		}
	}
}

// A search without a limit loads and ranks all its matches at once. A short page loads only those that may come next.
func TestPagesOfSearchEqualTheWholeList(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pick := func(words ...string) string { return words[random.IntN(len(words))] }
	var names []string
	for range 60 {
		names = append(names, pick("Lê ", "Lê Văn ", "Le Van ", "Lê-Văn ", "")+pick("Hùng", "Hưng", "Hung", "Hùng Anh", "Lê"))
	}
	c := VirtualCity(t)
	ids := openNamed(c, names)
	// Chi may read only the cases that reach her office. The summaries of the last of these are out of date.
	for i := 0; i < len(ids); i += 3 {
		c.MustDo(ids[i], "pass", "binh", Monday.Add(time.Hour))
		if i == 45 {
			Must(t, c.RunOnce(t.Context()))
		}
	}
	chi := *c
	chi.Client = c.AsOfficer("ward", "chi")

	for _, reader := range []*City{c, &chi} {
		for _, text := range []string{"Hùng", "hung", "Lê", "Lê Văn Hùng", "le van hung", "Văn Hưng", "Lê Hùng"} {
			want := reader.CaseIDs(view.Query{Text: text})
			for _, limit := range []int{1, 2, 7} {
				if got := paged(reader, view.Query{Text: text, Limit: limit}, limit); !slices.Equal(got, want) {
					t.Errorf("%q in pages of %d lists %q, want %q", text, limit, got, want)
				}
			}
		}
	}
}

func TestEarlierListOfOpenCasesLoadsNoCaseThatHadEnded(t *testing.T) {
	counter := &journalCounter{Store: memory.New(memory.Config{Virtual: true})}
	c := CityWith(t, engine.Config{Store: counter}, ProcedureTexts["permit"])
	ids := openNamed(c, slices.Repeat([]string{"Lê An"}, 20))
	grant := func(ids []string, at time.Time) {
		for _, id := range ids {
			c.MustDo(id, "pass", "binh", at)
			c.MustDo(id, "sign", "chi", at)
			c.MustDo(id, "give", "an", at)
		}
		Must(t, c.RunOnce(t.Context()))
	}
	grant(ids[2:], Monday.Add(time.Hour))
	grant(ids[:1], Monday.Add(3*time.Hour))

	counter.journals.Store(0)
	got := c.AsOf(Monday.Add(2 * time.Hour)).CaseIDs(view.Query{Open: true})
	if n := counter.journals.Load(); !slices.Equal(got, ids[:2]) || n > 4 {
		t.Errorf("the list has %q and loads %d cases, want %q and at most 4", got, n, ids[:2])
	}
}

// Each change is followed by a note, and the case as of each note must offer what it offered then.
func TestEarlierViewOfCaseOffersTheDestinationsOfThatTime(t *testing.T) {
	counter := storetest.NewFaulty(memory.New(memory.Config{Virtual: true}))
	c := openCouncils(t, engine.Config{Store: counter}, "ash", "birch", "cedar", "elm", "oak")
	c.receive("ash", "A")
	gus := c.clerk("ash")
	destinations := func(client *engine.Client) string {
		seen, err := client.Case(t.Context(), "A")
		Must(t, err)
		i := slices.IndexFunc(seen.Next, func(o view.Option) bool { return o.Event == engine.Transfer })
		var titles []string
		for _, choice := range seen.Next[i].Form.Field(engine.KeyDistrict).Choices {
			titles = append(titles, choice.Title)
		}
		return strings.Join(titles, " ")
	}

	steps := []struct{ district, old, changed, want string }{
		{"birch", "language: 1", "language: 1\ntitle: Beech", "Beech cedar elm oak"},
		{"cedar", "{foi: {}}", "{}", "Beech elm oak"},
		{"elm", "province: county", "province: shire", "Beech oak"},
		{"cedar", "gus:", "hal:", "Beech cedar oak"}, // it runs the procedure again
		{"fir", "gus:", "hal:", "Beech cedar fir oak"},
		{"oak", "gus:", "hal:", "Beech cedar fir oak"},
	}
	offered := []string{"birch cedar elm oak"} // by entry
	for i, step := range steps {
		c.advanceTo(time.June, 2+2*i)
		c.Load(Replaced(councilFile(step.district), step.old, step.changed))
		c.advanceTo(time.June, 3+2*i)
		note := engine.Command{Event: engine.Note, Input: map[string]any{engine.KeyReason: fmt.Sprint("Step ", i)}}
		Must(t, ErrOf(gus.Do(t.Context(), "A", note)))
		offered = append(offered, step.want)
	}

	check := func(metadata string, clerk *engine.Client) {
		destinations(clerk.AtEntry("A", 1)) // fills the cache of metadata
		for i, want := range offered {
			counter.Inject(storetest.Fault{})
			if got := destinations(clerk.AtEntry("A", int64(i+1))); got != want {
				t.Errorf("%s metadata: after entry %d the case offers %q, want %q", metadata, i+1, got, want)
			}
			if slices.Contains(counter.Asked(), "oak") {
				t.Errorf("%s metadata: the view of entry %d reads oak, where only the staff has changed", metadata, i+1)
			}
		}
	}
	check("current", gus)

	// Remove what release 0.11.0 did not store.
	for _, district := range []string{"cedar", "elm", "oak"} {
		value, err := counter.Item(t.Context(), kv.Metadata.Kind(), district, "")
		Must(t, err)
		value = regexp.MustCompile(`,"(listed_since|login_marks|s)":[^,}]+`).ReplaceAll(value, nil)
		Must(t, counter.PutItems(t.Context(), district, []store.Item{{Kind: kv.Metadata.Kind(), Value: value}}))
	}
	upgraded := OpenCity(t, engine.Config{Store: counter, Language: "en"})
	check("old", upgraded.AsOfficer("ash", "gus"))
}
