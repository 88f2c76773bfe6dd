package behaviour

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store/storetest"
)

// serverStore is a store that claims to run on another machine.
type serverStore struct{ *storetest.Faulty }

func (serverStore) WallTime(context.Context) (time.Time, error) { return time.Now(), nil }
func (serverStore) IsElsewhere(context.Context) (bool, error)   { return true, nil }

// A node caches tokens and configuration logs, so that a program's requests need not read them. Even so, a revocation
// or a dismissal must take effect on every node as soon as it is acknowledged.
func TestTokenIsRejectedByOtherNodeImmediatelyAfterRevocationOrOfficersDismissal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(Monday))
		ctx, s := t.Context(), serverStore{storetest.NewFaulty(memory.New(memory.Config{}))}
		here, there := NewCity(t, s, nil), AnotherNode(t, s, nil)
		time.Sleep(time.Second)
		issuer, err := signin.New(here.Engine, signin.Config{})
		Must(t, err)
		door, err := signin.New(there.Engine, signin.Config{})
		Must(t, err)
		for officer, end := range map[string]func(id string){
			"an":   func(id string) { Must(t, issuer.Operator(i18n.EN).RevokeToken(ctx, "ward", id)) },
			"binh": func(string) { here.Load(strings.Replace(Ward, ", binh: [desk]", "", 1)) },
		} {
			token, err := issuer.Operator(i18n.EN).NewToken(ctx, "ward", officer, time.Hour)
			Must(t, err)
			_, err = door.AuthenticateToken(ctx, token.Secret)
			Must(t, err)
			s.Inject(storetest.Fault{})
			if _, err := door.AuthenticateToken(ctx, token.Secret); err != nil || len(s.Calls()) > 0 {
				t.Errorf("%s's second request: %v, %v", officer, s.Calls(), err)
			}
			end(token.ID)
			if _, err := door.AuthenticateToken(ctx, token.Secret); !errors.Is(err, errs.ErrUnauthenticated) {
				t.Errorf("%s's request after the end: %v", officer, err)
			}
		}
	})
}

func TestDistrictTitlesReturnsCurrentTitlesWithoutReadingConfigLogs(t *testing.T) {
	s := storetest.NewFaulty(memory.New(memory.Config{Virtual: true}))
	c := NewCity(t, s, nil)
	c.Load(strings.Replace(Ward, "district: ward", "district: merged\ntitle: Mới | New\ncontinues: [ward]", 1))
	c = AnotherNode(t, s, nil)
	s.Inject(storetest.Fault{})
	titles, err := c.DistrictTitles(t.Context())
	if want := (map[string]i18n.Text{"merged": {VI: "Mới", EN: "New"}, "police": i18n.Verbatim("police")}); err != nil || !maps.Equal(titles, want) {
		t.Errorf("DistrictTitles = %v, %v; want %v", titles, err, want)
	}
	if !slices.Equal(s.Calls(), []string{"Directory", "Districts", "Item", "Item", "Item"}) { // the metadata of a few districts is read one by one
		t.Errorf("calls: %v", s.Calls())
	}
}
