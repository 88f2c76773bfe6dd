package behaviour

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/backup"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/view"
)

func TestAuditSampleIsReproducibleAndCannotBeManipulated(t *testing.T) {
	c, ctx := StaffedCity(t), t.Context()
	var want, ids []string
	for i := range 30 {
		opened := c.Open(fmt.Sprint(i))
		want, ids = append(want, opened.Number), append(ids, opened.Case)
	}
	rank := func(number string) string {
		return fmt.Sprintf("%x", sha256.Sum256([]byte("xổ số 48213\n"+number)))
	}
	slices.SortFunc(want, func(a, b string) int { return strings.Compare(rank(a), rank(b)) })
	draw := func(from *engine.Client, upTo map[string]int64) (numbers []string, how *view.Sample) {
		t.Helper()
		doc, err := from.Cases(ctx, view.Query{
			Report: view.ReportFilter{Sample: &view.Sampling{Size: 5, Seed: "xổ số 48213", UpTo: upTo}},
		})
		Must(t, err)
		for _, drawn := range doc.Cases {
			numbers = append(numbers, drawn.Number)
		}
		return numbers, doc.Sample
	}
	got, checkpointed := draw(c.InDistrict("ward"), nil)
	if !slices.Equal(got, want[:5]) || checkpointed.Among != 30 {
		t.Fatalf("drawn %v from %d, want %v", got, checkpointed.Among, want[:5])
	}

	for i := range 60 { // the ward has learnt the seed, and opens and changes cases to alter the sample
		c.Open(fmt.Sprint("later", i))
		if i < len(ids) {
			c.MustDo(ids[i], engine.Claim, "an", time.Time{})
		}
	}
	if got, _ := draw(c.InDistrict("ward"), nil); slices.Equal(got, want[:5]) {
		t.Error("the later cases change nothing, so this test shows nothing")
	}
	sources := map[string]*engine.Client{
		"the ward":      c.InDistrict("ward"),
		"an audit copy": c.MustBackUp(backup.Options{ForAudit: true}).InDistrict(""),
	}
	for name, from := range sources {
		if got, how := draw(from, checkpointed.UpTo); !slices.Equal(got, want[:5]) || how.Among != 30 {
			t.Errorf("%s draws %v from %d", name, got, how.Among)
		}
	}
	for name, q := range map[string]view.Query{
		"without a seed":       {Report: view.ReportFilter{Sample: &view.Sampling{Size: 5}}},
		"of what can be moved": {AnyOverdue: true, Report: view.ReportFilter{Sample: &view.Sampling{Size: 5, Seed: "x", UpTo: checkpointed.UpTo}}},
		"beyond the log":       {Report: view.ReportFilter{Sample: &view.Sampling{Size: 5, Seed: "x", UpTo: map[string]int64{"ward": 1000}}}},
	} {
		if _, err := c.InDistrict("ward").Cases(ctx, q); !errors.Is(err, errs.ErrInvalid) {
			t.Errorf("a sample %s: %v", name, err)
		}
	}
}
