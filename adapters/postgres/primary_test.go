package postgres

import (
	"errors"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/store"
)

func TestStoreNeverReconnectsToOldPrimaryAfterFailover(t *testing.T) {
	old := pgtest.OwnCluster(t)
	openHosts := func(hosts ...*pgtest.Cluster) *Store {
		t.Helper()
		var names []string
		for _, h := range hosts {
			names = append(names, h.Host())
		}
		s, err := Open(t.Context(), Config{URL: strings.Replace(old.Address("postgres"), old.Host(), strings.Join(names, ","), 1), Mode: Create})
		must(t, err)
		t.Cleanup(func() { _ = s.Close() })
		return s
	}
	hostOf := func(s *Store) (host string, err error) {
		for range 20 { // each connection that a crash has broken fails once
			err = s.db.GetContext(t.Context(), &host, "select '127.0.0.1:' || current_setting('port')")
			if err == nil || errors.Is(err, errNoPrimary) {
				break
			}
		}
		return host, err
	}
	wantHost := func(s *Store, want *pgtest.Cluster) {
		t.Helper()
		if got, err := hostOf(s); got != want.Host() {
			t.Fatalf("the store uses %q (%v), want %s", got, err, want.Host())
		}
	}
	wantRefusal := func(s *Store, text string) {
		t.Helper()
		if host, err := hostOf(s); !errors.Is(err, store.ErrUnavailable) || !strings.Contains(err.Error(), text) {
			t.Fatalf("the store uses %q (%v), want a refusal with %q", host, err, text)
		}
	}
	alone := openHosts(old)
	next, err := old.NewStandby()
	must(t, err)
	defer next.Close()
	rival, err := old.NewStandby()
	must(t, err)
	defer rival.Close()
	s := openHosts(old, next, rival)
	wantHost(s, old)

	// The old primary goes on running beside the new one.
	must(t, next.Promote())
	wantHost(openHosts(old, next), next)
	_, err = s.Alerts(t.Context())
	must(t, err)
	wantHost(s, next)

	// Only the old primary is left.
	must(t, next.Stop())
	wantRefusal(s, old.Host()+" accepts writes on timeline 1 of 2")
	must(t, next.Start())
	wantHost(s, next)

	// One address leads to the new primary, and then to the old one again.
	address := &alone.connector.hosts[0].connector
	toOld := *address
	*address = s.connector.hosts[1].connector
	_, _ = alone.Alerts(t.Context())
	wantHost(alone, next)
	*address = toOld
	_, _ = alone.Alerts(t.Context())
	wantRefusal(alone, "timeline 1 of 2")

	// Two standbys were promoted.
	must(t, rival.Promote())
	if _, err := s.Alerts(t.Context()); !errors.Is(err, errNoPrimary) {
		t.Fatalf("Alerts returns %v", err)
	}
	wantRefusal(s, rival.Host()+" accepts writes on timeline 2 of 2")
	must(t, rival.Freeze())
	wantRefusal(s, next.Host()+" accepts writes on timeline 2 of 2")
	must(t, rival.Thaw())
	must(t, rival.Stop())
	wantHost(s, next)
}
