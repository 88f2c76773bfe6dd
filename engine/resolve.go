package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// Noun is a kind of thing that people refer to by name.
type Noun struct{ title i18n.Text }

// The nouns that [Engine.Resolve] accepts.
var (
	NounDistrict  = Noun{bilingual("địa phương", "district")}
	NounUnit      = Noun{bilingual("đơn vị", "unit")}
	NounOfficer   = Noun{bilingual("công chức", "officer")}
	NounProcedure = Noun{bilingual("thủ tục", "procedure")}
	NounState     = Noun{bilingual("trạng thái", "state")}
	NounMove      = Noun{bilingual("bước", "move")}
	NounCase      = Noun{bilingual("hồ sơ", "case")}
	NounFinding   = Noun{bilingual("dấu hiệu", "finding")}
)

// Scope limits where a name is looked up. An empty field does not limit it.
type Scope struct {
	District string
	// Procedure is the procedure of a state or move. Case is the case of a move or finding.
	Procedure string
	Case      string
}

// Resolve returns the id of the thing that someone typed: its id, title or name, with or without
// diacritics, in upper or lower case. A case may also be given by the end of its number, or the
// beginning or end of its id. Things that exist now take precedence over former ones.
//
// An unknown name gives an ErrNotFound that suggests the nearest names. An ambiguous one
// gives an ErrInvalid that lists the matches.
func (e *Engine) Resolve(ctx context.Context, noun Noun, in Scope, typed string) (string, error) {
	if noun == NounDistrict && e.present != nil { // people use today's names for the past
		return e.present.Resolve(ctx, noun, in, typed)
	}
	typed = strings.TrimSpace(typed)
	if noun != NounDistrict && in.District != "" && (&organisations{engine: e, ctx: ctx}).find(in.District) == nil {
		if dates, err := e.PlannedDates(ctx, in.District); err != nil || len(dates) > 0 {
			return typed, err // the district's file is only planned, so its ids are not known yet
		}
	}
	if noun == NounProcedure { // usually an id
		if versions, err := e.Versions(ctx, typed); err != nil || len(versions) > 0 {
			return typed, err
		}
	}
	all, err := e.candidatesFor(ctx, noun, in, typed)
	if err != nil {
		return "", err
	}
	id, err := all.find(noun, typed)
	if !errors.Is(err, ErrNotFound) {
		return id, err
	}
	switch noun {
	case NounProcedure, NounState:
		err = e.addPublished(ctx, &all, noun, in.Procedure)
	case NounUnit, NounOfficer, NounCase:
		err = e.addWatched(ctx, &all, noun, in.District)
	}
	if err != nil && !errors.Is(err, ErrNotFound) {
		return "", err
	}
	return all.find(noun, typed)
}

// ResolveDistrict is [Engine.Resolve] for a district. If typed is empty, it returns the only
// district of the store; none or several give an ErrInvalid.
func (e *Engine) ResolveDistrict(ctx context.Context, typed string) (string, error) {
	if typed != "" {
		return e.Resolve(ctx, NounDistrict, Scope{}, typed)
	}
	all, err := e.Districts(ctx)
	switch {
	case err != nil:
		return "", err
	case len(all) == 1:
		return all[0], nil
	case len(all) == 0:
		return "", newError(ErrInvalid, "chưa nạp địa phương nào", "no district is loaded").withHint(
			"nạp bằng motcua district load TỆP, hoặc tên một địa phương mẫu", "load one with motcua district load FILE, or the name of a sample")
	}
	var titles []i18n.Text
	for i, name := range all {
		if i == maxSuggestions {
			titles = append(titles, i18n.Verbatim("…"))
			break
		}
		n, err := e.Names(ctx, name)
		if err != nil {
			return "", err
		}
		titles = append(titles, n.District)
	}
	return "", &Error{
		Kind: ErrInvalid, Message: i18n.Textf("có nhiều địa phương (%v)", "there are several districts (%v)", i18n.Join(titles, ", ")),
		Hint: bilingual("nêu --district", "name one with --district"),
	}
}

// ResolveOfficer replaces *typed with the id of the officer that it names, as [Engine.Resolve]
// does, and an empty *district with that officer's district. An id identifies a person only
// within a ward, so a name that matches in several wards gives an ErrInvalid that lists them.
func (e *Engine) ResolveOfficer(ctx context.Context, district, typed *string) error {
	wards := []string{*district}
	if *district == "" {
		var err error
		if wards, err = e.Districts(ctx); err != nil {
			return err
		}
	}
	var matches candidates // wards, each named after its matching officer
	found := ""
	for _, ward := range wards {
		id, err := e.Resolve(ctx, NounOfficer, Scope{District: ward}, *typed)
		if errors.Is(err, ErrNotFound) {
			continue
		}
		if err != nil {
			return err
		}
		names, err := e.Names(ctx, ward)
		if err != nil {
			return err
		}
		found = id
		matches.add(ward, false, i18n.Textf("%s, %s", "%s, %s", names.Officer(id), names.District))
	}
	switch len(matches) {
	case 0: // for the error with suggestions
		_, err := e.Resolve(ctx, NounOfficer, Scope{District: *district}, *typed)
		return err
	case 1:
		*district, *typed = matches[0].id, found
		return nil
	}
	return &Error{
		Kind: ErrInvalid, Message: i18n.Textf("«%s» là nhiều người: %s", "«%s» matches several people: %s", *typed, matches.list(maxSuggestions)),
		Hint: bilingual("nêu địa phương", "name the district"),
	}
}

// ResolveFilters replaces the filters of a list with their ids, as [Engine.Resolve] and
// [Engine.ResolveOfficer] do. Empty filters stay empty, except that an officer fills in the district.
func (e *Engine) ResolveFilters(ctx context.Context, district, procedure, state, unit, officer *string) error {
	in := Scope{District: *district}
	for _, f := range []struct {
		noun  Noun
		typed *string
	}{{NounProcedure, procedure}, {NounState, state}, {NounUnit, unit}} {
		if *f.typed == "" {
			continue
		}
		id, err := e.Resolve(ctx, f.noun, in, *f.typed)
		if err != nil {
			return err
		}
		*f.typed = id
		in.Procedure = *procedure
	}
	if *officer == "" {
		return nil
	}
	return e.ResolveOfficer(ctx, district, officer)
}

// DistrictOf returns the district whose log holds a case, for callers that know only its
// id or a dossier's code. If near is not empty, that ward is searched first.
func (e *Engine) DistrictOf(ctx context.Context, near, id string) (string, error) {
	parsed, parseErr := parseCaseID(id)
	for _, in := range slices.Compact([]string{near, ""}) {
		logs, err := e.Logs(ctx, in)
		if err != nil {
			return "", err
		}
		for _, name := range logs {
			if parseErr != nil { // perhaps the code of a watched dossier
				_, err = e.watchedCase(ctx, name, id)
			} else {
				_, err = e.node.CaseRow(ctx, store.Key{District: name, Case: parsed})
				err = wrap(err)
			}
			if !errors.Is(err, ErrNotFound) {
				return name, err
			}
		}
	}
	if parseErr != nil {
		return "", parseErr
	}
	if e.present != nil { // so that the caller can be told when it was opened
		return e.present.DistrictOf(ctx, near, id)
	}
	return "", newError(ErrNotFound, "không có hồ sơ «"+id+"»", "no case «"+id+"»").
		withHint("xem motcua case list", "see motcua case list")
}

// ResolveNumber returns the district and id of the case or child case with exactly that
// number. An empty district means all districts.
func (e *Engine) ResolveNumber(ctx context.Context, district, number string) (in, id string, err error) {
	unknown := newError(ErrNotFound, "không có hồ sơ «"+number+"»", "no case «"+number+"»").
		withHint("xem motcua case list", "see motcua case list")
	n, ok := store.ParseNumber(number)
	if !ok {
		return "", "", unknown
	}
	if parent, nth, isChild := n.Parent(); isChild {
		if in, id, err = e.ResolveNumber(ctx, district, parent.String()); err != nil {
			return "", "", err
		}
		c, _, err := e.loadCase(ctx, in, id)
		if err != nil || nth > len(c.Children) {
			return "", "", cmp.Or[error](err, unknown)
		}
		return c.Children[nth-1].District, c.Children[nth-1].ID, nil
	}
	logs, err := e.Logs(ctx, district)
	if err != nil {
		return "", "", err
	}
	for _, log := range logs {
		found, err := e.store.CaseByNumber(ctx, log, n)
		switch {
		case errors.Is(err, store.ErrNotFound):
		case err != nil:
			return "", "", wrap(err)
		case id != "":
			one, other := e.districtTitle(ctx, in), e.districtTitle(ctx, log)
			return "", "", newError(ErrInvalid,
				one.VI+" và "+other.VI+" đều có hồ sơ «"+number+"»", "both "+one.EN+" and "+other.EN+" have a case «"+number+"»").
				withHint("nêu địa phương", "name the district")
		default:
			in, id = log, found.String()
		}
	}
	if id == "" {
		return "", "", unknown
	}
	return in, id, nil
}
