package facts

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"testing"

	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/record"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/procedures"
)

// negativeLimit is a store that gives each case a time limit that no calendar can count, under a sound hash. It stands in
// for a bug in the code that explains due dates. Each case must have only one entry.
type negativeLimit struct{ store.Store }

func (s negativeLimit) Load(ctx context.Context, keys []store.Key) ([]store.Loaded, error) {
	all, err := s.Store.Load(ctx, keys)
	for i := range all {
		prev, entry, decodeErr := journal.DecodeEntry(all[i].Journal[0].Bytes)
		entry.TimerChanges[0].Limit.N = -1
		altered, encodeErr := record.EncodeEntry(prev, &entry)
		all[i].Journal = []store.Record{altered}
		err = errors.Join(err, decodeErr, encodeErr)
	}
	return all, err
}

func TestCaseOpensWithoutThePartThatCannotBeDerived(t *testing.T) {
	p := newProvince(t, nil)
	number := p.open("certified-copy")

	var log bytes.Buffer
	var err error
	p.Engine, err = engine.Open(t.Context(), engine.Config{
		Store: negativeLimit{p.store}, Calendars: procedures.Calendar, Builtins: engine.AllBuiltins(),
		Log: slog.New(slog.NewTextHandler(&log, nil)),
	})
	p.must(err)
	p.access, err = signin.New(p.Engine, signin.Config{})
	p.must(err)

	const notice = "motcua cannot show this part of the case: how the due dates were counted"
	c := p.show(number)
	if len(c.Missing) != 1 {
		t.Fatalf("the missing parts are %+v, want one", c.Missing)
	}
	cause := c.Missing[0].Cause.Error()
	says(t, p.page(hoanKiem, "em", "/cases/"+number), "Âu Văn Bốn", "Submit for signature", notice, "!"+cause)
	says(t, render.Text(c, i18n.EN), "Âu Văn Bốn", notice, cause)
	says(t, log.String(), "level=ERROR", c.ID, cause, "!Bốn")
}
