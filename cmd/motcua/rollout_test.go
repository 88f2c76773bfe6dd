package main

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/enginetest/testenv"
)

const hurriedProvince = `
language: 1
district: %s
province: tinh
calendar: always
units: {office: {title: Văn phòng | Office, level: province, officers: {an: [administrator]}}}
roles: {administrator: office}
wards:
  units: {desk: {title: Một cửa | Desk, level: commune}}
  roles: {desk: desk}
`

const hurriedMember = `
language: 1
district: %s
province: tinh
units: {desk: {head: an, officers: {an: [desk]}}}
`

// loadProvince creates a province whose wards run version 1 of the permit, and publishes version 2.
func (c *country) loadProvince() {
	c.load("tinh", hurriedProvince)
	c.loadWards(hurriedMember)
	c.run("catalogue", "adopt", "permit.yaml")
	must(c.t, os.WriteFile("permit.yaml", []byte(strings.Replace(hurried, "version: 1", "version: 2", 1)), 0o600))
	c.run("catalogue", "publish", ".")
}

// rollOut has a server adopt version 2 in all wards.
func (c *country) rollOut(site string) error {
	const adoption = `{"procedure": "permit", "version": 2}`
	return c.clerk(site, "tinh").ask(c.t.Context(), http.MethodPost, "/api/v1/adoptions", uuid.NewString(), adoption, nil)
}

// awaitBehind waits until the coverage report lists exactly these districts as behind their province. Reading the
// report does not make them catch up.
func (k clerk) awaitBehind(t *testing.T, want ...string) {
	t.Helper()
	testenv.WaitUntil(t, fmt.Sprint("the districts behind to be ", want), func() bool {
		var coverage admin.Coverage
		must(t, k.ask(t.Context(), http.MethodGet, "/api/v1/coverage", "", "", &coverage))

		var behind []string
		for _, exception := range coverage.Exceptions {
			if exception.Kind != admin.ExceptionBehind {
				t.Fatalf("the coverage lists %+v", exception)
			}
			behind = append(behind, exception.Districts...)
		}
		slices.Sort(behind)
		return slices.Equal(behind, want)
	})
}

// openIn opens a case in each ward, checks that it gets the given version, and advances it. It returns the number of
// cases.
func (c *country) openIn(site string, wards []string, version int) int {
	c.t.Helper()
	for _, ward := range wards {
		desk := c.clerk(site, ward)
		opened, err := desk.open(c.t.Context(), uuid.NewString())
		must(c.t, err)
		must(c.t, desk.do(c.t.Context(), uuid.NewString(), opened.Number, "give"))
		if opened.Version != version {
			c.t.Errorf("%s opens version %d, want %d", ward, opened.Version, version)
		}
	}
	return len(wards)
}

// stallCopies blocks each write to the configuration logs of the last three wards just before its commit. abortCopies
// ends those writes, which would otherwise outlive their client, and lets later ones pass.
const (
	stallCopies = `
		create function public.stall() returns trigger language plpgsql as 'begin perform pg_sleep(600); return new; end';
		create trigger stall after update on motcua.district for each row
		when (new.name >= 'ward-3' and new.register_size > old.register_size) execute function public.stall()`
	passCopies    = `create or replace function public.stall() returns trigger language plpgsql as 'begin return new; end'`
	stalledCopies = ` from pg_stat_activity where datname = current_database() and wait_event = 'PgSleep'`
	abortCopies   = `select pg_terminate_backend(pid)` + stalledCopies
)

func TestProcedureRolloutCompletesAfterServerIsKilledHalfway(t *testing.T) {
	db := pgtest.Start(t)
	c := emptyCountry(t, db, db)
	c.loadProvince()
	victim := startServer(t)
	pid, err := strconv.Atoi(victim["pid"])
	must(t, err)
	survivor := startServer(t)["url"]
	province := c.clerk(survivor, "tinh")

	// The last two wards get no request, so only the survivor's background work can bring them up to date.
	opened := c.openIn(survivor, c.wards, 1)
	must(t, pgtest.Exec(db, stallCopies))
	busy := c.startTraffic(c.wards[:4], survivor)
	answer := make(chan error, 1)
	go func() { answer <- c.rollOut(victim["url"]) }()
	testenv.WaitUntil(t, "three stalled copies", func() bool { return len(c.column(`select pid`+stalledCopies)) == 3 })
	province.awaitBehind(t, c.wards[3:]...)

	must(t, syscall.Kill(pid, syscall.SIGKILL))
	if _, isCut := errors.AsType[*url.Error](testenv.Receive(t, "the rollout to fail", answer)); !isCut {
		t.Fatal("the rollout was answered before the kill")
	}
	province.awaitBehind(t, c.wards[3:]...)
	must(t, pgtest.Exec(db, passCopies))
	must(t, pgtest.Exec(db, abortCopies))

	opened += c.openIn(survivor, c.wards[:4], 2)
	province.awaitBehind(t)
	opened += c.openIn(survivor, c.wards[4:], 2)
	busy.finish(opened)
}

func TestCitusWardsReceiveNewProcedureVersionAfterTheirWorkerRecoversFromOutage(t *testing.T) {
	t.Run("killed", func(t *testing.T) { rollOutWithoutWorker(t, (*pgtest.Cluster).Crash, (*pgtest.Cluster).Start) })
	t.Run("hung", func(t *testing.T) { rollOutWithoutWorker(t, (*pgtest.Cluster).Freeze, (*pgtest.Cluster).Thaw) })
}

func rollOutWithoutWorker(t *testing.T, fail, revive func(*pgtest.Cluster) error) {
	c := emptyCitusCountry(t)
	c.loadProvince()
	home, other := c.Workers[0], c.Workers[1]
	if slices.Contains(c.wardsOn(other), "tinh") {
		home, other = other, home
	}
	near := c.wardsOn(home)[1:] // the province sorts first
	far := c.wardsOn(other)
	if len(near) == 0 || len(far) < 2 {
		t.Fatalf("the workers have %v and %v", near, far)
	}
	site := startServer(t)["url"]
	busy := c.startTraffic([]string{near[0], far[0]}, site)
	busy.await()

	t.Log("the far wards miss the rollout")
	must(t, fail(other))
	must(t, c.rollOut(site))
	c.clerk(site, "tinh").awaitBehind(t, far...)
	opened := c.openIn(site, near, 2)

	t.Log("they come back while the province is down, and work with their copies, even on a new server")
	must(t, fail(home))
	must(t, revive(other))
	desk := c.clerk(site, far[0])
	testenv.WaitUntil(t, "the server to answer", func() bool {
		return desk.ask(t.Context(), http.MethodGet, "/api/v1/mine", "", "", nil) == nil
	})
	opened += c.openIn(site, far, 1)
	opened += c.openIn(startServer(t)["url"], far, 1)
	_, err := desk.work(t.Context())
	must(t, err)
	opened++
	desk.awaitBehind(t, append([]string{"tinh"}, c.wards...)...)

	t.Log("the province comes back, and they catch up, with or without a request")
	must(t, revive(home))
	desk.awaitBehind(t)
	opened += c.openIn(site, c.wards, 2)
	busy.finish(opened)
}
