package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/store"
)

// Noun is a kind of thing that people name.
type Noun struct{ title i18n.Text }

// The nouns that Meant finds.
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

// Scope is where something that people name is looked for. What is empty leaves all.
type Scope struct {
	District string
	// Procedure is that of a state or a move, Case the case of a move or a finding.
	Procedure string
	Case      string
}

// Resolve returns the id of what people mean by what they typed: an id, a title or a
// name, with or without diacritics, in any case; of a case also the end of its number, or
// the beginning or end of its id. What is there now goes before what was there once. An unknown name is
// an ErrNotFound that tells the nearest ones, one that may mean several an ErrInvalid
// that tells them.
func (e *Engine) Resolve(ctx context.Context, noun Noun, in Scope, typed string) (string, error) {
	if noun == NounDistrict && e.present != nil { // people ask about the past by the names of today
		return e.present.Resolve(ctx, noun, in, typed)
	}
	typed = strings.TrimSpace(typed)
	if noun != NounDistrict && in.District != "" && (&organisations{engine: e, ctx: ctx}).find(in.District) == nil {
		if dates, err := e.PlannedDates(ctx, in.District); err != nil || len(dates) > 0 {
			return typed, err // the district begins with the command: its file knows the ids
		}
	}
	if noun == NounProcedure { // an id, as a rule
		if versions, err := e.Versions(ctx, typed); err != nil || len(versions) > 0 {
			return typed, err
		}
	}
	known, err := e.candidatesFor(ctx, noun, in, typed)
	if err != nil {
		return "", err
	}
	id, err := known.find(noun, typed)
	if !errors.Is(err, ErrNotFound) {
		return id, err
	}
	switch noun {
	case NounProcedure, NounState:
		err = e.addPublished(ctx, &known, noun, in.Procedure)
	case NounUnit, NounOfficer, NounCase:
		err = e.addWatched(ctx, &known, noun, in.District)
	}
	if err != nil && !errors.Is(err, ErrNotFound) {
		return "", err
	}
	return known.find(noun, typed)
}

// ResolveOfficer puts ids in place of an officer as people name them, as Meant finds them, and of
// their district, if that is "". An id is one person in one ward: where officers of
// several are meant, an ErrInvalid tells who they are.
func (e *Engine) ResolveOfficer(ctx context.Context, district, typed *string) error {
	wards := []string{*district}
	if *district == "" {
		var err error
		if wards, err = e.Districts(ctx); err != nil {
			return err
		}
	}
	var meant candidates // their districts, by the names of the officers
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
		meant.add(ward, false, names.Officer(id)+", "+names.District.VI, names.Officer(id)+", "+names.District.EN)
	}
	switch len(meant) {
	case 0: // the nearest are told
		_, err := e.Resolve(ctx, NounOfficer, Scope{District: *district}, *typed)
		return err
	case 1:
		*district, *typed = meant[0].id, found
		return nil
	}
	return &Error{
		Kind: ErrInvalid, Message: meant.list("«"+*typed+"» là nhiều người: ", "«"+*typed+"» is several people: "),
		Hint: bilingual("nêu địa phương", "name the district"),
	}
}

// ResolveFilters puts ids in place of what people call the things by which cases of a district
// are chosen, as Meant and Officer find them. What is "" stays so, but for the district
// of an officer.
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

// candidatesFor are the things of a kind.
func (e *Engine) candidatesFor(ctx context.Context, noun Noun, in Scope, typed string) (all candidates, err error) {
	switch {
	case noun == NounCase:
		return e.caseCandidates(ctx, in, typed)
	case noun == NounMove:
		return e.moveCandidates(ctx, in)
	case noun == NounFinding:
		return e.findingCandidates(ctx, in)
	case in.District == "" && (noun == NounProcedure || noun == NounState):
		err = e.addPublished(ctx, &all, noun, in.Procedure)
		return all, err
	}
	logs, err := e.Logs(ctx, in.District)
	if err != nil {
		return nil, err
	}
	if noun == NounDistrict && slices.Contains(logs, typed) {
		return candidates{{id: typed}}, nil // an id comes before all names
	}
	for _, name := range logs {
		people, err := e.Names(ctx, name)
		if err != nil {
			return nil, err
		}
		switch noun {
		case NounDistrict:
			all.add(name, e.isContinued(ctx, name), people.District.VI, people.District.EN)
		case NounUnit, NounOfficer:
			err = e.addStaff(ctx, &all, noun, name, people)
		case NounProcedure, NounState:
			err = e.addInForce(ctx, &all, noun, name, in.Procedure)
		}
		if err != nil {
			return nil, err
		}
	}
	if noun == NounDistrict { // one may begin with the very command that names it
		waiting, err := e.store.Notes(ctx, planKind, "")
		if err != nil {
			return nil, wrap(err)
		}
		for _, n := range waiting {
			all.add(n.District, false)
		}
	}
	return all, nil
}

// addStaff adds the units or officers that a district has or once had.
func (e *Engine) addStaff(ctx context.Context, all *candidates, noun Noun, district string, people *Names) error {
	d, err := e.node.Districts.Refresh(ctx, district)
	if err != nil {
		return notFound(err, noDistrict(district))
	}
	add := func(u *organisation.Unit, gone bool) {
		if noun == NounUnit {
			all.add(u.ID, gone, u.Title.VI, u.Title.EN)
			return
		}
		for _, o := range append([]organisation.Officer{{ID: u.Head}}, u.Officers...) {
			if o.ID != "" {
				name := people.Officers[o.ID].Name
				all.add(o.ID, gone, name, name, people.Officers[o.ID].Login)
			}
		}
	}
	for _, u := range d.Timeline.Latest().Units() {
		add(&u, false)
	}
	changes, err := e.RegisterChanges(ctx, district)
	for _, ch := range changes {
		if ch.Kind != string(organisation.UnitFact) || ch.Before == "" {
			continue
		}
		u, err := organisation.ParseBody[organisation.Unit](ch.Before)
		if err != nil {
			return wrap(err)
		}
		u.ID = ch.Key
		add(&u, true)
	}
	return err
}

// addInForce adds the procedures that a district runs, or their states.
func (e *Engine) addInForce(ctx context.Context, all *candidates, noun Noun, district, of string) error {
	state, err := e.node.Districts.Refresh(ctx, district)
	if err != nil {
		return notFound(err, noDistrict(district))
	}
	now := state.Timeline.Latest()
	for _, name := range now.Procedures() {
		if of != "" && of != name {
			continue
		}
		m, err := e.node.Machines.Find(ctx, name, now.Version(name))
		if err != nil {
			return wrap(err)
		}
		all.addProcedure(noun, m.Machine, false)
	}
	return nil
}

// addPublished adds the procedures that were ever published, or their states: cases may
// still run by them, also by versions before the last.
func (e *Engine) addPublished(ctx context.Context, all *candidates, noun Noun, of string) error {
	published, err := e.node.Machines.All(ctx)
	if err != nil {
		return wrap(err)
	}
	for i, m := range published {
		if of != "" && of != m.Name {
			continue
		}
		gone := i+1 < len(published) && published[i+1].Name == m.Name
		all.addProcedure(noun, m.Machine, gone)
	}
	return nil
}

// addWatched adds what the lists of official systems name.
func (e *Engine) addWatched(ctx context.Context, all *candidates, noun Noun, district string) (err error) {
	logs, err := e.Logs(ctx, district)
	if err != nil {
		return err
	}
	for _, name := range logs {
		watched, err := e.WatchedCases(ctx, name, time.Time{})
		if err != nil {
			return err
		}
		for _, c := range watched {
			switch {
			case noun == NounCase:
				all.add(c.ID, false)
			case noun == NounUnit && c.Holder.Unit != "":
				all.add(c.Holder.Unit, false)
			case noun == NounOfficer && c.Holder.Officer != "":
				all.add(c.Holder.Officer, false)
			}
		}
	}
	return nil
}

// moveCandidates are those of the state in which a case is, and all others of its procedure,
// which may then say why they are not possible.
func (e *Engine) moveCandidates(ctx context.Context, in Scope) (all candidates, err error) {
	c, m, err := e.loadCase(ctx, in.District, in.Case)
	if err != nil {
		return nil, err
	}
	offered := map[string]bool{}
	if s := m.State(c.State); s != nil {
		for _, mv := range s.Moves {
			offered[mv.Event] = true
		}
	}
	for _, ev := range m.Events {
		all.add(ev.Name, !offered[ev.Name], ev.Title.VI, ev.Title.EN)
	}
	for _, event := range sortedKeys(casefile.BuiltinTitles) {
		if event != procedure.OpenEvent {
			all.add(event, false, casefile.BuiltinTitles[event].VI, casefile.BuiltinTitles[event].EN)
		}
	}
	return all, nil
}

// findingCandidates are those of a case, by indicator, title, or an entry that proves them.
func (e *Engine) findingCandidates(ctx context.Context, in Scope) (all candidates, err error) {
	found, err := e.Findings(ctx, in.District, in.Case)
	for i := range found {
		f := &found[i]
		names := []string{f.Title.VI, f.Title.EN, f.Indicator}
		for _, seq := range f.Cites {
			names = append(names, strconv.FormatInt(seq, 10))
		}
		all.add(f.ID, false, names...)
	}
	return all, err
}

// minIDLength is how many letters of a case's id tell something.
const minIDLength = 4

// caseCandidates are the one with that number, else those whose number ends, or whose id begins
// or ends, with what was typed.
func (e *Engine) caseCandidates(ctx context.Context, in Scope, typed string) (all candidates, err error) {
	if id, err := parseCaseID(typed); err == nil {
		all.add(id.String(), false, typed)
		return all, nil // whether it is there, the next question tells
	}
	for _, number := range []string{typed, strings.ToLower(typed), strings.ToUpper(typed)} {
		if _, id, err := e.ResolveNumber(ctx, in.District, number); err == nil {
			all.add(id, false, typed)
			return all, nil
		} else if !errors.Is(err, ErrNotFound) {
			return nil, err
		}
	}
	logs, err := e.Logs(ctx, in.District)
	if err != nil || len(typed) < minIDLength {
		return nil, err
	}
	for _, find := range []func(string) ([]uuid.UUID, error){
		func(log string) ([]uuid.UUID, error) {
			end, ok := parseNumberEnd(typed)
			if !ok {
				return nil, nil
			}
			return e.store.CasesByNumberEnd(ctx, log, end, maxSuggestions+1)
		},
		func(log string) ([]uuid.UUID, error) { return e.casesByPartialID(ctx, log, i18n.Fold(typed)) },
	} {
		var found []store.Key
		for _, log := range logs {
			ids, err := find(log)
			if err != nil {
				return nil, wrap(err)
			}
			for _, id := range ids {
				found = append(found, store.Key{District: log, Case: id})
			}
		}
		if len(found) == 0 {
			continue
		}
		numbers, err := e.numbers(ctx, found)
		for _, k := range found {
			id := k.Case.String()
			all = append(all, candidate{id: id, names: []string{typed}, fullNumber: numbers[id] + " (" + k.District + ")"})
		}
		slices.SortFunc(all, func(a, b candidate) int { return cmp.Compare(a.fullNumber, b.fullNumber) })
		return all, err
	}
	return nil, nil
}

// casesByPartialID finds the cases of a district whose id begins or ends so. It reads all of them,
// for whom a number does not serve.
func (e *Engine) casesByPartialID(ctx context.Context, district, folded string) (found []uuid.UUID, err error) {
	for row, err := range store.All(ctx, e.store, store.Query{District: district}) {
		if err != nil {
			return nil, err
		}
		if id := i18n.Fold(row.Case.String()); strings.HasPrefix(id, folded) || strings.HasSuffix(id, folded) {
			found = append(found, row.Case)
		}
	}
	return found, nil
}

// DistrictOf returns the district in whose log a case lies, for callers that know only its id. One
// that is near, if not "", is looked in first, with those that it continues.
func (e *Engine) DistrictOf(ctx context.Context, near, id string) (string, error) {
	parsed, unread := parseCaseID(id)
	for _, in := range slices.Compact([]string{near, ""}) {
		logs, err := e.Logs(ctx, in)
		if err != nil {
			return "", err
		}
		for _, name := range logs {
			if unread != nil { // an official code, perhaps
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
	if unread != nil {
		return "", unread
	}
	if e.present != nil { // whoever asks there learns when it was opened
		return e.present.DistrictOf(ctx, near, id)
	}
	return "", newError(ErrNotFound, "không có hồ sơ «"+id+"»", "no case «"+id+"»").
		withHint("xem motcua case list", "see motcua case list")
}

// ResolveNumber returns the district and the id of the case with a number, which may be
// that of a part. Without a district all are looked in.
func (e *Engine) ResolveNumber(ctx context.Context, district, number string) (in, id string, err error) {
	unknown := newError(ErrNotFound, "không có hồ sơ «"+number+"»", "no case «"+number+"»").
		withHint("xem motcua case list", "see motcua case list")
	n, ok := store.ParseNumber(number)
	if !ok {
		return "", "", unknown
	}
	if whole, nth, part := n.Parent(); part {
		if in, id, err = e.ResolveNumber(ctx, district, whole.String()); err != nil {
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
