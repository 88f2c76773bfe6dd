package behaviour

import (
	"errors"
	"fmt"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/adapters/postgres/pgtest"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/replay"
	"github.com/motcua/motcua/engine/internal/service/storeaudit"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
	"github.com/motcua/motcua/engine/view"
)

// In this ward, An and Gam have logins, and Gam is the administrator.
const wardWithLogins = `language: 1
district: ward
calendar: vietnam
units:
  desk: {title: Desk, head: an, officers: {an: {name: An, login: an.ho, roles: [list_reader]}, binh: [list_reader]}}
  office: {title: Office, head: chi, officers: {chi: [auditor], gam: {name: Gam, login: gam.vu, roles: [administrator]}}}
roles: {}
procedures: {}
`

// forEachSQLStore runs test for SQLite and for PostgreSQL. open returns a new, empty store with a virtual clock.
func forEachSQLStore(t *testing.T, test func(t *testing.T, open func(*testing.T) store.Store)) {
	t.Run("sqlite", func(t *testing.T) {
		test(t, func(t *testing.T) store.Store {
			path := filepath.Join(t.TempDir(), "ward.db")
			s, err := sqlite.Open(t.Context(), sqlite.Config{Path: path, Mode: sqlite.Create, Virtual: true})
			Must(t, err)
			t.Cleanup(func() { _ = s.Close() })
			return s
		})
	})
	t.Run("postgres", func(t *testing.T) {
		testenv.NeedFull(t)
		test(t, func(t *testing.T) store.Store {
			s, err := postgres.Open(t.Context(), postgres.Config{URL: pgtest.Start(t), Mode: postgres.Create, Virtual: true})
			Must(t, err)
			t.Cleanup(func() { _ = s.Close() })
			return s
		})
	})
}

// signOnNode is a server at which officers use single sign-on.
type signOnNode struct {
	*City
	access *signin.Access
}

func newSignOnNode(t *testing.T, s store.Store) signOnNode {
	c := AnotherNode(t, s, nil)
	Must(t, c.Advance(t.Context(), Monday.Add(-time.Hour)))
	access, err := signin.New(c.Engine, signin.Config{})
	Must(t, err)
	return signOnNode{c, access}
}

// signOn signs in with login and creates a token. The result reports whether the session and the token still work.
func (n signOnNode) signOn(login string) (work func() (session, token bool)) {
	ctx := n.T.Context()
	who, err := n.access.FindByLogin(ctx, "", login)
	Must(n.T, err)
	session, who, err := n.access.StartSession(ctx, who.District, who.Officer)
	Must(n.T, err)
	token, err := n.access.As(who, i18n.EN).NewToken(ctx, "", "", 24*time.Hour)
	Must(n.T, err)

	return func() (bool, bool) {
		return n.accepts(ErrOf(n.access.AuthenticateSession(ctx, session))),
			n.accepts(ErrOf(n.access.AuthenticateToken(ctx, token.Secret)))
	}
}

func (n signOnNode) accepts(err error) bool {
	if !errors.Is(err, errs.ErrUnauthenticated) {
		Must(n.T, err)
	}
	return err == nil
}

func loadAs(c *City, district, officer, text string) (admin.DistrictEffect, error) {
	files := []source.File{DistrictFile(text)}
	loaded, err := admin.For(c.AsOfficer(district, officer)).LoadDistricts(c.T.Context(), files, admin.LoadOptions{})
	if err != nil {
		return admin.DistrictEffect{}, err
	}
	return loaded.Districts[0], nil
}

func historyMessages(c *City, district string) (messages []string) {
	history, err := admin.For(c.InDistrict(district)).DistrictHistory(c.T.Context())
	Must(c.T, err)
	for _, change := range history.Changes {
		messages = append(messages, change.Message)
	}
	return messages
}

// loginChanges returns the ways to take the login "an.ho" from An, in the district whose file is ward.
func loginChanges(ward string) map[string]func(*City) error {
	changed := Replaced(ward, "an.ho", "an.hoa")
	load := func(text string) func(*City) error {
		return func(c *City) error { return ErrOf(c.TryLoad(text, admin.LoadOptions{})) }
	}
	return map[string]func(*City) error{
		"file":    load(changed),
		"removal": load(Replaced(ward, "login: an.ho, ", "")),
		"merger":  load(Replaced(changed, "district: ward", "district: city\ncontinues: [ward]")),
		"SetStaff": func(c *City) error {
			return c.Engine.SetStaff(c.T.Context(), "ward", staffOf(source.District("", []byte(changed)).File))
		},
		"erasure": func(c *City) error { return admin.For(c.Client).EraseOfficer(c.T.Context(), "an") },
	}
}

func TestChangeOfLoginEndsSessionsAndTokensOnEveryNode(t *testing.T) {
	forEachSQLStore(t, func(t *testing.T, open func(*testing.T) store.Store) {
		for name, change := range loginChanges(wardWithLogins) {
			t.Run(name, func(t *testing.T) {
				s := open(t)
				here, there := newSignOnNode(t, s), newSignOnNode(t, s)
				here.Load(wardWithLogins)
				an, gam := there.signOn("an.ho"), there.signOn("gam.vu")

				Must(t, change(here.City))
				if session, token := an(); session || token {
					t.Errorf("An's session works: %t, and her token: %t; want neither", session, token)
				}
				if session, token := gam(); !session || !token {
					t.Errorf("Gam's session works: %t, and his token: %t; want both", session, token)
				}
				if there.accepts(ErrOf(there.access.FindByLogin(t.Context(), "", "an.ho"))) {
					t.Error("the old login still signs in on the other node")
				}
			})
		}
	})
}

func TestChangeOfLoginIsListedInHistoryAndByAudit(t *testing.T) {
	forEachSQLStore(t, func(t *testing.T, open func(*testing.T) store.Store) {
		for name, change := range loginChanges(wardWithLogins) {
			t.Run(name, func(t *testing.T) {
				s := open(t)
				here := newSignOnNode(t, s)
				here.Load(wardWithLogins)
				Must(t, change(here.City))

				district := "ward"
				if name == "merger" {
					district = "city"
				}
				messages := historyMessages(here.City, district)
				if !slices.Contains(messages, "login changed for an") || slices.Contains(messages, "name or e-mail changed for an") {
					t.Errorf("the history says %q, want it to say that the login changed", messages)
				}
				audit, err := storeaudit.Replay(t.Context(), s, nil, replay.Config{}, storeaudit.Options{})
				Must(t, err)
				if audit.FirstDiscrepancy != nil || !strings.Contains(fmt.Sprint(audit.Findings), "login changed for an") {
					t.Errorf("the audit says %q and lists %v, want it to list the change of login", audit.Verdict.EN, audit.Findings)
				}
			})
		}
	})
}

func TestOnlyChangeOfLoginEndsSessionsAndChangingItBackRevivesNone(t *testing.T) {
	n := newSignOnNode(t, memory.New(memory.Config{Virtual: true}))
	n.Load(wardWithLogins)
	first := n.signOn("an.ho")

	n.Load(Replaced(wardWithLogins, "name: An,", "name: Hồ An, email: an@ward.example,"))
	if session, token := first(); !session || !token {
		t.Errorf("after a change of name, the session works: %t, and the token: %t; want both", session, token)
	}

	n.Load(Replaced(wardWithLogins, "an.ho", "an.hoa"))
	n.Load(wardWithLogins)
	if session, token := first(); session || token {
		t.Errorf("the old session works: %t, and the old token: %t; want neither", session, token)
	}
	if session, token := n.signOn("an.ho")(); !session || !token {
		t.Errorf("a new session works: %t, and a new token: %t; want both", session, token)
	}

	want := []string{"name or e-mail changed for an", "login changed for an", "login changed for an"}
	if messages := historyMessages(n.City, "ward"); !strings.Contains(fmt.Sprint(messages), strings.Join(want, " ")) {
		t.Errorf("the history says %q, want it to include %q", messages, want)
	}
}

func TestRequestThatOutlastsChangeOfLoginGetsNoWorkingCredential(t *testing.T) {
	n := newSignOnNode(t, memory.New(memory.Config{Virtual: true}))
	n.Load(wardWithLogins)
	signingOn, creatingToken := signin.BeginRequest(t.Context()), signin.BeginRequest(t.Context())
	Must(t, ErrOf(n.access.FindByLogin(signingOn, "", "an.ho")))
	session, _, err := n.access.StartSession(t.Context(), "ward", "an")
	Must(t, err)
	who, err := n.access.AuthenticateSession(creatingToken, session)
	Must(t, err)

	n.Load(Replaced(wardWithLogins, "an.ho", "an.hoa"))

	session, _, err = n.access.StartSession(signingOn, "ward", "an")
	Must(t, err)
	if n.accepts(ErrOf(n.access.AuthenticateSession(t.Context(), session))) {
		t.Error("the session works")
	}
	token, err := n.access.As(who, i18n.EN).NewToken(signin.BeginRequest(creatingToken), "", "", time.Hour)
	Must(t, err)
	if n.accepts(ErrOf(n.access.AuthenticateToken(t.Context(), token.Secret))) {
		t.Error("the token works")
	}
}

func TestChangeOfLoginEndsInvitationsAndServiceTokensThatOfficerIssued(t *testing.T) {
	n := newSignOnNode(t, memory.New(memory.Config{Virtual: true}))
	n.Load(wardWithLogins)
	gam := n.access.As(view.Identity{District: "ward", Officer: "gam", Channel: auth.SignedIn}, i18n.EN)
	token, err := gam.NewServiceToken(t.Context(), "ward", view.Service{Name: "portal", ForApplicants: true}, time.Hour)
	Must(t, err)
	invitation, err := gam.Invite(t.Context(), "ward", "binh", "https://ward.example")
	Must(t, err)
	link, err := url.Parse(invitation.Address)
	Must(t, err)
	want := func(works bool) {
		t.Helper()
		tokenWorks := n.accepts(ErrOf(n.access.AuthenticateToken(t.Context(), token.Secret)))
		linkWorks := n.accepts(ErrOf(n.access.Invitation(t.Context(), link.Query().Get("invitation"), "")))
		if tokenWorks != works || linkWorks != works {
			t.Errorf("the token works: %t, and the invitation: %t; want %t", tokenWorks, linkWorks, works)
		}
	}

	want(true)
	n.Load(Replaced(wardWithLogins, "gam.vu", "gam.le"))
	want(false)
}

// After a merger, a change of login is appended first to the city's log and then to the former ward's. Here the second
// append fails.
func TestChangeOfLoginThatReachesOnlySuccessorsLogEndsSessionFromBeforeMerger(t *testing.T) {
	faulty := storetest.NewFaulty(memory.New(memory.Config{Virtual: true}))
	n := newSignOnNode(t, faulty)
	n.Load(wardWithLogins)
	an := n.signOn("an.ho")
	merged := Replaced(wardWithLogins, "district: ward", "district: city\ncontinues: [ward]")
	n.Load(merged)
	if session, token := an(); !session || !token {
		t.Fatalf("after the merger, the session works: %t, and the token: %t; want both", session, token)
	}

	faulty.Inject(storetest.Fault{Op: "Append", Call: 2})
	if _, err := n.TryLoad(Replaced(merged, "an.ho", "an.hoa"), admin.LoadOptions{}); !errors.Is(err, errs.ErrUnavailable) {
		t.Fatalf("the load returned %v, want it to be interrupted", err)
	}
	if session, token := an(); session || token {
		t.Errorf("the session works: %t, and the token: %t; want neither", session, token)
	}
}

func TestAdministratorCannotTakeAddressWithWhichOfficerOfAnotherDistrictSignsOn(t *testing.T) {
	const lan = "lan@tinh.example"
	const west = `language: 1
district: west
calendar: vietnam
units: {top: {title: Inspectorate, officers: {lan@tinh.example: [auditor], mo: [administrator]}}}
roles: {administrator: top, auditor: top}
`
	asLogin := Replaced(wardWithLogins, "an.ho", lan)
	asID := Replaced(wardWithLogins, "binh:", lan+":")

	forEachSQLStore(t, func(t *testing.T, open func(*testing.T) store.Store) {
		n := newSignOnNode(t, open(t))
		n.Load(wardWithLogins)
		n.Load(west)
		wantRefused := func(what string, err error) {
			t.Helper()
			if !errors.Is(err, errs.ErrInvalid) || !strings.Contains(err.Error(), "in use in another district") {
				t.Errorf("%s: got %v, want a refusal", what, err)
			}
		}

		wantRefused("as a login", ErrOf(loadAs(n.City, "ward", "gam", asLogin)))
		wantRefused("in capitals", ErrOf(loadAs(n.City, "ward", "gam", Replaced(asLogin, lan, "Lan@Tinh.example"))))
		wantRefused("as an id", ErrOf(loadAs(n.City, "ward", "gam", asID)))

		// The id is harmless while its officer has a login.
		Must(t, ErrOf(loadAs(n.City, "ward", "gam", Replaced(asID, lan+": [list_reader]", lan+": {login: decoy, roles: [list_reader]}"))))
		wantRefused("by removing the login", ErrOf(loadAs(n.City, "ward", "gam", asID)))
		wantRefused("by erasing the login", admin.For(n.AsOfficer("ward", "gam")).EraseOfficer(t.Context(), lan))
		if who, err := n.access.FindByLogin(t.Context(), "", lan); who.District != "west" {
			t.Errorf("Lan signs on as %+v, %v; want her in West", who, err)
		}

		// The operator can create a clash, as an earlier release could. Both districts can then still be changed.
		n.Load(asID)
		for _, change := range [][3]string{{"ward", "gam", asID}, {"west", "mo", west}} {
			loaded, err := loadAs(n.City, change[0], change[1], change[2]+"title: Renamed "+change[0])
			Must(t, err)
			if warnings := fmt.Sprint(loaded.Warnings); !strings.Contains(warnings, "also signs in as “"+lan+"”") {
				t.Errorf("a change to %s warns of %s, want the clash", change[0], warnings)
			}
		}
		wantRefused("by moving the clash", ErrOf(loadAs(n.City, "ward", "gam", asLogin)))
	})
}

// Each change runs once without a fault, to list its writes, and then once for each write, with the store failing there.
func TestAuditPassesWhicheverWriteOfChangeToDistrictFails(t *testing.T) {
	ward := Replaced(Ward, "an: [desk]", "an: {name: An, login: an.ho, roles: [desk]}")
	schedule := func(text string) func(*City) error {
		on := calendar.DateOf(2026, time.April, 1)
		return func(c *City) error { return ErrOf(c.TryLoad(text, admin.LoadOptions{On: on})) }
	}
	scheduleMerger := schedule(Replaced(ward, "district: ward", "district: city\ncontinues: [ward]"))

	changes := loginChanges(ward)
	delete(changes, "removal")
	changes["scheduling"] = schedule(Replaced(ward, "name: An", "name: Hồ An"))
	changes["erasure from scheduled files"] = changes["erasure"]

	forEachSQLStore(t, func(t *testing.T, open func(*testing.T) store.Store) {
		for name, change := range changes {
			// attempt makes the change with a fault, audits the store, repeats the change, and returns the first calls.
			attempt := func(t *testing.T, fault storetest.Fault) []string {
				faulty := storetest.NewFaulty(open(t))
				c := newSignOnNode(t, faulty).City
				c.Load(Police)
				c.Load(ward)
				c.Open("")
				if name == "erasure from scheduled files" {
					Must(t, changes["scheduling"](c))
					Must(t, scheduleMerger(c))
				}

				faulty.Inject(fault)
				if err := change(c); fault.Op == "" || !errors.Is(err, errs.ErrUnavailable) {
					Must(t, err)
				}
				calls := faulty.Calls()
				faulty.Inject(storetest.Fault{})
				c.CheckAudit()

				if err := change(AnotherNode(t, faulty, nil)); !errors.Is(err, errs.ErrNotFound) { // the name may be gone
					Must(t, err)
				}
				c.CheckAudit()
				return calls
			}

			var calls []string
			t.Run(name, func(t *testing.T) {
				calls = attempt(t, storetest.Fault{})
				if !slices.ContainsFunc(calls, func(call string) bool { return slices.Contains(writes, call) }) {
					t.Errorf("the change made the calls %q, want a write that could fail", calls)
				}
			})
			counts := map[string]int{}
			for _, call := range calls {
				counts[call]++
				if slices.Contains(writes, call) && (testenv.Full() || counts[call] == 1) {
					fault := storetest.Fault{Op: call, Call: counts[call], Persistent: true}
					t.Run(fmt.Sprintf("%s, %s %d", name, call, fault.Call), func(t *testing.T) { attempt(t, fault) })
				}
			}
		}
	})
}
