package query

import (
	"cmp"
	"context"
	"strconv"
	"strings"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/finding"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/procedure"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/namematch"
	"github.com/motcua/motcua/engine/internal/convert/presenter"
)

// NameScope tells [Resolve] where to look up a name. Empty fields are ignored.
//
//   - Procedure is the procedure in which to look up a state.
//   - Case is the case in which to look up a transition or a finding.
//   - Officer makes an empty district name resolve to this officer's district.
//   - Actor lets the server's operator search as an officer, who may not see every confidential case.
//
// The fields must match those of engine.Scope, which has the details.
type NameScope struct {
	Procedure string
	Case      string
	Officer   string
	Actor     string
}

// Resolve converts a name that a person typed, such as a unit's title, into an id. The noun parameter says what kind of
// thing is named, such as a district, an officer or a case. The [NameScope] narrows the search, for example to the
// states of one procedure.
func Resolve(ctx context.Context, scope snapshot.Scope, noun errs.Noun, in NameScope, typed string) (string, error) {
	ctx, call, err := begin(ctx, scope, apicall.ConfigLogQuery)
	if err != nil {
		return "", err
	}
	// A person typed the text, even if a program passes it on, so accept abbreviated case numbers.
	call.Find.IsResolving = true
	call.Rights.ActAs(in.Actor)
	typed = strings.TrimSpace(typed)

	// Only a district needs a permission check here. The lookups for the other nouns make their own checks.
	switch noun {
	case errs.NounDistrict:
		if err := call.Rights.Check(ctx, auth.OpDistrictList, "", ""); err != nil {
			return "", err
		}
		if typed == "" {
			return call.impliedDistrict(ctx, in)
		}
		return call.Find.ResolveDistrict(ctx, typed)
	case errs.NounCase:
		found, err := call.Find.Case(ctx, typed, auth.OpCaseShow)
		if err != nil {
			return "", err
		}
		return found.Case.String(), nil
	case errs.NounTransition, errs.NounFinding:
		return call.resolveInCase(ctx, noun, in.Case, typed)
	case errs.NounUnit, errs.NounOfficer, errs.NounProcedure, errs.NounState:
		return call.resolveInDistrict(ctx, noun, in, typed)
	default:
		return "", errs.New(errs.ErrInvalid, "items of the kind “%s” cannot be looked up by name", string(noun))
	}
}

// resolveInDistrict converts the typed name of a unit, officer, procedure or state into its id. If in.Case is set, it
// searches that case's district. Otherwise it searches the district that the client has selected, or else the caller's
// own district.
func (c reader) resolveInDistrict(
	ctx context.Context, noun errs.Noun, in NameScope, typed string,
) (_ string, err error) {
	district := cmp.Or(c.Within, c.Who.District)
	if in.Case != "" {
		district, err = c.impliedDistrict(ctx, in)
		if err != nil {
			return "", err
		}
	}

	if err := c.Rights.Check(ctx, auth.OpDistrictShow, district, ""); err != nil {
		return "", err
	}
	return c.Find.Resolve(ctx, noun, district, in.Procedure, typed)
}

// impliedDistrict chooses a district when the user has not named one. If the user named a case, it returns that case's
// district. If they named only an officer, it returns that officer's district. Otherwise it returns the client's
// default district.
func (c reader) impliedDistrict(ctx context.Context, in NameScope) (string, error) {
	switch {
	case in.Case != "":
		found, err := c.Find.Case(ctx, in.Case, auth.OpCaseShow)
		return found.District, err
	case in.Officer != "":
		district, _, err := c.Find.ResolveOfficer(ctx, in.Officer)
		return district, err
	default:
		return c.Rights.OneDistrict(ctx)
	}
}

// resolveInCase converts a name that a person typed into the id of one of a case's transitions or findings. noun says
// which of the two is wanted. ref identifies the case.
func (c reader) resolveInCase(ctx context.Context, noun errs.Noun, ref, typed string) (_ string, err error) {
	c.At, err = c.Now(ctx)
	if err != nil {
		return "", err
	}
	subject, err := c.FindAndRead(ctx, ref, auth.OpCaseShow)
	if err != nil {
		return "", err
	}

	if noun == errs.NounTransition {
		return transitionCandidates(subject).Find(noun, typed)
	}
	return findingCandidates(subject).Find(noun, typed)
}

// transitionCandidates returns the events that a user may name for a case, as candidates for matching a typed name. An
// event is the name of a transition, such as "approve". The list has all the events of the case's procedure, and the
// built-in events other than opening a case.
//
// An event that the current state does not offer is included with lower priority. A user who names such an event then
// gets a refusal that explains why, instead of a "not found" error.
func transitionCandidates(subject *presenter.Case) namematch.Candidates {
	offered := map[string]bool{}
	if state := subject.Machine.State(subject.File.State); state != nil {
		for _, transition := range state.Transitions {
			offered[transition.Event] = true
		}
	}

	var all namematch.Candidates
	for _, event := range subject.Machine.Events {
		all.Add(event.Name, !offered[event.Name], event.Title)
	}
	for _, event := range journal.BuiltinEvents() {
		if event != procedure.OpenEvent {
			all.Add(event, false, journal.BuiltinTitle(event))
		}
	}
	return all
}

// findingCandidates returns a case's findings as candidates for matching a typed name. A user can type a finding's
// title, the id of the rule that detected it, or the number of an entry that it cites.
//
// If several parties pass the buck, each gets its own finding, with an id of the form "ID@party". A name that fits all
// those findings resolves to the bare "ID", so that it is not rejected as ambiguous. In an officer's command, that bare
// id then means the officer's own finding.
func findingCandidates(subject *presenter.Case) namematch.Candidates {
	var all namematch.Candidates
	sharedIDs := map[string]string{} // keyed by indicator
	found := subject.Found()
	for i := range found {
		f := &found[i]
		id := finding.ID(found, i)
		title := f.Title(subject.ConfigLog.IndicatorSetVersion(f.IndicatorSet).Indicator(f.Indicator))
		names := []string{f.Indicator}
		for _, seq := range f.Evidence {
			names = append(names, strconv.FormatInt(seq, 10))
		}

		if !f.NamesPasser() {
			all.Add(id, false, title, names...)
			continue
		}

		withoutParty, _, _ := strings.Cut(id, "@")
		sharedIDs[f.Indicator] = cmp.Or(sharedIDs[f.Indicator], withoutParty)
		all.Add(sharedIDs[f.Indicator], false, title, append(names, withoutParty)...)
		all.Add(id, false, i18n.Text{})
	}
	return all
}
