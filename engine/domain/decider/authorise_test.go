package decider

import (
	"slices"
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

// For the notation of times and commands, see world_test.go.

func TestSamePersonCannotCheckAndSign(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-02 10:00", "hoa checked")
	w.refused(t, "2026-03-02 11:00", "hoa sign proposal=grant", casefile.CodeSeparation)
	w.do(t, "2026-03-02 11:00", "le send_back reason=x")
	w.do(t, "2026-03-02 12:00", "han checked")
	w.refused(t, "2026-03-02 13:00", "hoa sign proposal=grant", casefile.CodeSeparation)
	w.do(t, "2026-03-02 13:00", "lam sign proposal=grant")
}

func TestSubstituteCannotBypassSeparationOfDuties(t *testing.T) {
	f := district
	f.Leave = append(slices.Clone(f.Leave), leave("hoa", "2026-03-02", "2026-03-03", "lam"), leave("lam", "2026-03-09", "2026-03-10", "hoa"))
	w := newWorld(t, "permit")
	w.org = timeline(t, f)
	w.do(t, "2026-03-02 09:00", "applicant open application owner_name=An floors=3 unit=north")
	if e := w.do(t, "2026-03-02 10:00", "lam checked"); e.For != "hoa" {
		t.Fatalf("lam acts for %q", e.For)
	}
	w.refused(t, "2026-03-02 11:00", "lam sign proposal=grant", casefile.CodeSeparation)
	w.refused(t, "2026-03-04 11:00", "hoa sign proposal=grant", casefile.CodeSeparation)
	w.refused(t, "2026-03-09 11:00", "hoa sign proposal=grant for=lam", casefile.CodeSeparation)
	w.do(t, "2026-03-09 11:00", "le sign proposal=grant")
}

func TestASubstituteActsDuringLeaveOnly(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-04 10:00", "han checked")
	w.do(t, "2026-03-06 10:00", "le claim")
	w.refused(t, "2026-03-06 11:00", "duc send_back reason=x", casefile.CodeNotYours)
	w.refused(t, "2026-03-09 11:00", "duc send_back reason=x for=lam", casefile.CodeNotYours)
	e := w.do(t, "2026-03-09 11:00", "duc send_back reason=x for=le")
	if e.Actor != "duc" || e.For != "le" {
		t.Errorf("entry of the substitute's send_back = %+v; want it by duc for le", e)
	}
}

func TestClaimReleaseAndAssignChangeAssigneeOnlyIfAuthorised(t *testing.T) {
	w := opened(t, "floors=3")
	w.refused(t, "2026-03-02 09:10", "sinh claim", casefile.CodeNotYours) // another unit
	w.refused(t, "2026-03-02 09:10", "hoa release", casefile.CodeNoSuchTransition)
	w.do(t, "2026-03-02 09:20", "hoa claim")
	w.refused(t, "2026-03-02 09:30", "han claim", casefile.CodeNotYours)
	w.refused(t, "2026-03-02 09:30", "han checked", casefile.CodeNotYours)
	w.refused(t, "2026-03-02 09:30", "sinh release", casefile.CodeNotYours)
	w.do(t, "2026-03-02 09:40", "han release") // the unit's head
	w.refused(t, "2026-03-02 09:50", "hoa assign officer=hoa", casefile.CodeNotYours)
	w.refused(t, "2026-03-02 09:50", "han assign officer=sinh", casefile.CodeNeeds)
	w.refused(t, "2026-03-02 09:50", "han assign officer=sy", casefile.CodeNeeds) // of the unit, without the role
	e := w.do(t, "2026-03-02 09:50", "han assign officer=hoa")
	if e.Kind != journal.Assigned || w.c.Assignee.Officer != "hoa" || w.c.Visits != 1 {
		t.Errorf("after assign: entry %v, holder %+v, %d visits; want assigned, to hoa, 1 visit", e.Kind, w.c.Assignee, w.c.Visits)
	}
	w.due(t, "visit", "2026-03-04 09:00")
	w.do(t, "2026-03-02 10:00", "hoa checked")
	if h := w.c.Assignee; h.Unit != "leaders" || h.Officer != "" || h.Role != "signer" {
		t.Errorf("holder after checked = %+v; want unit leaders, role signer and no officer", h)
	}
}

func TestForwardingCaseBetweenUnitsKeepsItsStateAndBeginsNewTurn(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-02 09:20", "hoa claim")
	w.refused(t, "2026-03-02 09:30", "hoa forward unit=leaders reason=x", casefile.CodeNameTheUnit)
	w.refused(t, "2026-03-02 09:30", "hoa forward unit=north reason=x", casefile.CodeNameTheUnit)
	w.refused(t, "2026-03-02 09:30", "hoa forward unit=desk", casefile.CodeNeeds)
	w.refused(t, "2026-03-02 09:30", "han forward unit=desk reason=x", casefile.CodeNotYours)
	e := w.do(t, "2026-03-02 09:40", "hoa forward unit=desk reason=x")
	if h := w.c.Assignee; h.Unit != "desk" || h.Role != "desk" || h.Officer != "" || e.Handover != (journal.Handover{From: "north", To: "desk"}) {
		t.Errorf("after forward: holder %+v, handover %+v; want unit and role desk with no officer, from north to desk", h, e.Handover)
	}
	w.refused(t, "2026-03-02 10:00", "hoa checked", casefile.CodeNotYours)
	w.do(t, "2026-03-02 10:00", "duc forward unit=south reason=x")
	if h := w.c.Assignee; h.Unit != "south" || h.Role != "expert" || w.c.Visits != 1 {
		t.Errorf("after the second forward: holder %+v, %d visits; want unit south, role expert, 1 visit", h, w.c.Visits)
	}
	w.due(t, "visit", "2026-03-04 10:00")
}

func TestOpeningCaseRequiresChoosingUnitIfSeveralHaveRoleAndChoiceIsRemembered(t *testing.T) {
	w := newWorld(t, "permit")
	r := w.refused(t, "2026-03-02 09:00", "dao open application owner_name=An floors=3", casefile.CodeNameTheUnit)
	if !slices.Equal(r.Names, []string{"north", "south"}) || !slices.Equal(r.Allowed, []string{"open"}) {
		t.Errorf("refusal of open without a unit names %q and allows %q; want north and south, and open", r.Names, r.Allowed)
	}
	w.refused(t, "2026-03-02 09:00", "dao open application owner_name=An floors=3 unit=leaders", casefile.CodeNameTheUnit)
	w.do(t, "2026-03-02 09:00", "dao open application owner_name=An floors=3 unit=south")
	w.refused(t, "2026-03-02 10:00", "sinh checked unit=desk", casefile.CodeNameTheUnit)
	w.do(t, "2026-03-02 10:00", "sinh checked")
	w.do(t, "2026-03-02 11:00", "le send_back reason=x")
	if w.c.Assignee.Unit != "south" {
		t.Errorf("back to %q, which never had it", w.c.Assignee.Unit)
	}
}

func TestOfficerMayActOnBehalfOfApplicantOnlyWhereProcedureAllows(t *testing.T) {
	w := opened(t, "floors=3")
	w.refused(t, "2026-03-02 10:00", "han withdraw for=applicant", casefile.CodeNotYours)
	w.refused(t, "2026-03-02 10:00", "han note reason=x for=applicant", casefile.CodeNotYours)
	w.refused(t, "2026-03-02 10:00", "applicant note reason=x", casefile.CodeNotYours)
	e := w.do(t, "2026-03-02 10:00", "duc withdraw for=applicant")
	if e.For != journal.Applicant || w.c.Outcome != "withdrawn" {
		t.Errorf("withdraw was for %q, with outcome %q; want for the applicant, withdrawn", e.For, w.c.Outcome)
	}
}

func TestUnrelatedOfficerCannotAddNote(t *testing.T) {
	w := opened(t, "floors=3")
	if r := w.refused(t, "2026-03-02 10:00", "nobody note reason=x", casefile.CodeNotYours); r.Allowed != nil {
		t.Errorf("a stranger may %q", r.Allowed)
	}
	w.refused(t, "2026-03-02 10:00", "parent note reason=x", casefile.CodeNotYours)
	w.refused(t, "2026-03-02 10:00", "han note", casefile.CodeNeeds)
	w.refused(t, "2026-03-02 10:00", "han note reason=x floors=4", casefile.CodeNeeds)
	w.do(t, "2026-03-02 10:00", "phuc note reason=x")
}

func TestCommandIsRefusedAsStaleAfterConcurrentChange(t *testing.T) {
	w := opened(t, "floors=3")
	w.do(t, "2026-03-02 10:00", "hoa claim expect=1")
	w.refused(t, "2026-03-02 10:00", "hoa checked expect=1", casefile.CodeStale)
	w.refused(t, "2026-03-02 10:00", "hoa checked expect=3", casefile.CodeStale)
	w.do(t, "2026-03-05 10:00", "hoa checked expect=2") // warned and expired since
	if w.kinds(3) != "warned expired moved" {
		t.Errorf("last entries = %q; want warned expired moved", w.kinds(3))
	}
	w.refused(t, "2026-03-05 10:00", "applicant withdraw expect=2", casefile.CodeStale)
}

func TestOptionsForListsExactlyAcceptedCommands(t *testing.T) {
	w := opened(t, "floors=3")
	events := func(actor, now string) (list []string) {
		for _, o := range OptionsFor(w.m, w.org, w.c, actor, "", at(now)) {
			list = append(list, o.Event)
		}
		return list
	}
	for _, x := range []struct {
		actor string
		want  []string
	}{
		{"applicant", []string{"withdraw"}},
		{"hoa", []string{"checked", "claim", "extend", "forward", "note", "plan", "request", "suspend"}},
		{"han", []string{"assign", "checked", "claim", "forward", "note", "plan", "request"}},
		{"phuc", []string{"note"}},
		{"nobody", nil},
	} {
		if got := events(x.actor, "2026-03-02 10:00"); !slices.Equal(got, x.want) {
			t.Errorf("%s may %q, want %q", x.actor, got, x.want)
		}
		if r := w.refused(t, "2026-03-02 10:00", x.actor+" sing", casefile.CodeNoSuchTransition); !slices.Equal(r.Allowed, x.want) {
			t.Errorf("%s is refused and told %q, want %q", x.actor, r.Allowed, x.want)
		}
	}
	w.do(t, "2026-03-02 10:00", "lam suspend reason=x")
	if got := events("lam", "2026-03-02 10:00"); !slices.Equal(got, []string{"note", "resume"}) {
		t.Errorf("suspended: %q", got)
	}
	if s := casefile.StatusOf(w.m, w.c); s.Wait != journal.WaitSuspended || !s.Due.IsZero() || s.Assignee.Unit != "north" {
		t.Errorf("StatusOf = %+v; want suspended, with no due date, held by north", s)
	}
}

// The case is with the unit north, which the new unit works takes over. The new unit roads takes over nothing.
func TestMembersOfASuccessorUnitHaveAccessToTheCasesOfItsPredecessor(t *testing.T) {
	w := opened(t, "floors=3")
	w.staff(t, "2026-03-02 10:00", theDesk, "works<north vy:expert", "roads tam:surveyor")
	for officer, want := range map[string]Access{"vy": MemberAccess, "tam": NoAccess} {
		if got := AccessOf(w.m, w.org, w.c, officer, inMarch("02 11:00")); got != want {
			t.Errorf("AccessOf(%s) = %v, want %v", officer, got, want)
		}
	}
}
