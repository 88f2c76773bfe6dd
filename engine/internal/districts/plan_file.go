package districts

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"path"
	"slices"
	"sync"
	"time"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
)

// planFile checks a district file, and stores it for the date opts.On.
func (svc *Service) planFile(ctx context.Context, file source.File, opts LoadOptions, now time.Time) (Loaded, error) {
	p := Plan{IsAlone: opts.IsAlone, Name: file.Name, File: file.Text, Beside: map[string][]byte{}}
	file.Beside = p.recording(file.Beside)
	f, err := svc.checkFile(ctx, file, opts)
	if err != nil {
		return Loaded{}, err
	}
	l, err := svc.preview(ctx, f)
	if err != nil {
		return l, err
	}
	if p.By, p.At, p.Changes = f.opts.By, l.Previewed.Calendar().Midnight(opts.On), l.Changes; !p.At.After(now) {
		return l, errs.New(errs.ErrInvalid, "%s has already begun", opts.On.String()).
			WithHint("load the file without a date")
	}
	sum := sha256.Sum256([]byte(p.By + "\n" + path.Base(file.Name)))
	p.District = l.District
	p.ID = fmt.Sprintf("%s-%x", opts.On, sum[:4])
	if l.Position > 0 {
		current, err := svc.addBase(ctx, &p, l.Position)
		if err != nil {
			return l, err
		}
		if err := svc.previewPlans(ctx, &l, current, current, &p, now); err != nil {
			return l, err
		}
	}
	if opts.DryRun {
		return l, nil
	}
	if err := f.publish(ctx); err != nil {
		return l, errmap.WrapFileError(err)
	}
	if err := svc.addRights(ctx, &p); err != nil {
		return l, err
	}
	l.Records = 0
	return l, svc.putFile(ctx, p, p.By)
}

// recording returns a lookup that calls beside, and keeps every file that it finds in the plan. beside may be nil.
func (p *Plan) recording(beside source.Lookup) source.Lookup {
	var mu sync.Mutex // files are compiled in parallel
	return func(name string) ([]byte, error) {
		if beside == nil {
			return nil, nil
		}
		b, err := beside(name)
		if err != nil {
			return b, err
		}
		if b != nil {
			mu.Lock()
			defer mu.Unlock()
			p.Beside[name] = b
		}
		return b, nil
	}
}

// addBase adds the district's current file to a plan, and returns that file. It returns ErrConflict if the register
// has changed since the position at which the plan was checked.
func (svc *Service) addBase(ctx context.Context, p *Plan, checkedAt int64) (*organisation.File, error) {
	base, position, err := svc.CurrentFile(ctx, p.District)
	if err != nil {
		return nil, err
	}
	if err := checkPosition(checkedAt, svc.Node.Registers.Cached(p.District).Changed, position); err != nil {
		return nil, err
	}
	p.Base = source.FormatDistrict(base)
	return base, svc.dropUnchangedCalendar(p, p.District)
}

// dropUnchangedCalendar removes the calendar beside a plan's file if the district already has that calendar.
// Otherwise the plan would, on its date, undo any later edition.
func (svc *Service) dropUnchangedCalendar(p *Plan, district string) error {
	kept, err := overridesOf(svc.Node.Registers.Cached(district))
	if err != nil || kept.Base == nil {
		return err
	}
	if beside, err := source.Calendar(kept.Name, p.Beside[kept.Name]); err == nil && beside.JSON() == jsonOf(kept.Base) {
		delete(p.Beside, kept.Name)
	}
	return nil
}

// addRights sets a plan's Author, and its Rights to those districts of its file that the author administers. There
// may be none, because the operator can name any officer as the author.
func (svc *Service) addRights(ctx context.Context, p *Plan) error {
	if p.By == register.CommandLine {
		return nil
	}
	orgs := &organisations{service: svc, ctx: ctx}
	file := source.District(p.Name, p.File).File
	p.Author.District, p.Author.Officer = orgs.author(file, p.By)
	for _, district := range append([]string{file.District}, file.Continues...) {
		if orgs.administers(p.Author.District, p.Author.Officer, district) {
			p.Rights = append(p.Rights, district)
		}
	}
	return errmap.Wrap(orgs.err)
}

// checkPlan applies the changes of a plan to the district's current file, and checks the result. conflicts are those
// of [Plan.AppliedTo].
func (svc *Service) checkPlan(ctx context.Context, p *Plan) (f *checkedFile, conflicts []i18n.Text, err error) {
	if p.Base == nil {
		f, err = svc.checkPlanAs(ctx, p, p.File, 0)
		return f, nil, err
	}
	current, position, err := svc.CurrentFile(ctx, p.District)
	if err != nil {
		return nil, nil, err
	}
	merged, conflicts, err := p.AppliedTo(current)
	if err != nil {
		return nil, nil, err
	}
	if revision := source.District(p.Name, p.File).Revision; revision > svc.Node.Registers.Cached(p.District).Revision {
		merged.Revision = revision
	}
	f, err = svc.checkPlanAs(ctx, p, source.FormatDistrict(merged), position)
	return f, conflicts, err
}

// checkPlanAs checks a text in the place of a plan's file.
func (svc *Service) checkPlanAs(ctx context.Context, p *Plan, text []byte, position int64) (*checkedFile, error) {
	opts := LoadOptions{By: p.By, IsAlone: p.IsAlone, Position: position, isPlanned: true}
	return svc.checkFile(ctx, source.File{Name: p.Name, Text: text, Beside: p.lookup}, opts)
}

// lookup finds a file that was beside the plan's file when it was scheduled.
func (p *Plan) lookup(name string) ([]byte, error) { return p.Beside[name], nil }

// dropIfLapsed removes a plan whose author has lost the right to load it, and reports whether it did.
func (svc *Service) dropIfLapsed(ctx context.Context, p *Plan) (bool, error) {
	orgs := &organisations{service: svc, ctx: ctx}
	isLost := func(district string) bool { return !orgs.administers(p.Author.District, p.Author.Officer, district) }
	if !slices.ContainsFunc(p.Rights, isLost) || orgs.err != nil {
		return false, errmap.Wrap(orgs.err)
	}
	return true, svc.discard(ctx, p)
}

// discard removes a scheduled file that will never be recorded, and says so in the register.
func (svc *Service) discard(ctx context.Context, p *Plan) error {
	if err := svc.recordOmission(ctx, p, nil); err != nil {
		return err
	}
	return svc.DropPlan(ctx, p, p.By)
}

// recordOmission records that a scheduled file has yielded in conflicts or, without any, that it was discarded. It
// records nothing for a district that does not exist yet, or if an earlier attempt or another node has done so.
func (svc *Service) recordOmission(ctx context.Context, p *Plan, conflicts []i18n.Text) error {
	isIt := func(x register.Record) bool {
		return x.Kind == register.OmissionKind && x.Key == p.ID && !x.At.Before(p.At)
	}
	return svc.AppendEvidence(ctx, p.District, p.By, func(s *register.State) ([]register.Record, error) {
		if s.Position == 0 {
			return nil, nil
		}
		if all, err := svc.Node.Registers.Records(ctx, p.District, 0); err != nil || slices.ContainsFunc(all, isIt) {
			return nil, err
		}
		return []register.Record{register.Evidence(register.OmissionKind, p.ID, register.Omission{On: p.Date(), Conflicts: conflicts})}, nil
	})
}

// lapsedText says that the plan was discarded because its author lost the right to load it.
func (p *Plan) lapsedText() i18n.Text {
	return i18n.T("the file scheduled for %s has been discarded, because «%s» may no longer load it; if it is still wanted, load it again", p.Date(), p.By)
}

// dropSuperseded removes and returns the scheduled files that a recorded file supersedes: those of its district up
// to the time until, and all those of the districts that it continues. These files have failed, and must not take
// effect unexpectedly at some later time.
func (svc *Service) dropSuperseded(ctx context.Context, l *Loaded, until time.Time) (dropped []Plan, err error) {
	for _, log := range append([]registerUpdate{l.registerUpdate}, l.Continued...) {
		plans, err := svc.Plans(ctx, log.District)
		if err != nil {
			return nil, err
		}
		for _, p := range plans {
			if log.District == l.District && p.At.After(until) {
				break
			}
			if p.Adoption != nil {
				continue
			}
			if err := svc.discard(ctx, &p); err != nil {
				return nil, err
			}
			dropped = append(dropped, p)
		}
	}
	return dropped, nil
}

// warnOfPlan adds a warning about a plan.
func (l *Loaded) warnOfPlan(p *Plan, message i18n.Text) {
	l.Warnings = append(l.Warnings, source.Fault{File: p.Name, Fault: procedure.Fault{Warning: true}, Message: message})
}

// reviewPlans drops the plans that a file which was just recorded has superseded or deprived of their author, and the
// damaged ones whose date has come. It adds a warning to l for each.
func (svc *Service) reviewPlans(ctx context.Context, l *Loaded, now time.Time) error {
	damaged, err := svc.dropDamagedPlans(ctx, l.District, now)
	if err != nil {
		return err
	}
	for _, p := range damaged {
		l.warnOfPlan(&p, i18n.T("the change scheduled for %s did not match the register and has been discarded; if it is still wanted, make it again", p.Date()))
	}
	dropped, err := svc.dropSuperseded(ctx, l, now)
	if err != nil {
		return err
	}
	for _, p := range dropped {
		l.warnOfPlan(&p, i18n.T("the file scheduled for %s was never recorded and has been discarded; add its changes to the file just loaded", p.Date()))
	}
	plans, err := svc.Plans(ctx, l.District)
	if err != nil {
		return err
	}
	for len(plans) > 0 {
		batch := leadingBatch(plans)
		p := &batch[0]
		switch lapsed, err := svc.dropIfLapsed(ctx, p); {
		case err != nil:
			return err
		case lapsed:
			l.warnOfPlan(p, p.lapsedText())
		case p.Adoption != nil && !p.At.After(now): // the file may have made the district ready
			if _, err := svc.applyAdoptions(ctx, batch); err != nil && !errors.Is(err, errs.ErrInvalid) {
				return err
			}
		}
		plans = plans[len(batch):]
	}
	return nil
}

// previewPlans applies a district's scheduled files to a file in the order of their dates, and writes nothing. It
// adds a warning to l for each that could not be recorded, or that conflicts with this load. before is the district's
// file without this load, or nil. added, which may be nil, is a plan that is about to be stored; previewPlans sets its Overrides.
func (svc *Service) previewPlans(ctx context.Context, l *Loaded, before, file *organisation.File, added *Plan, now time.Time) error {
	plans, err := svc.Plans(ctx, l.District)
	if err != nil {
		return err
	}
	plans = slices.DeleteFunc(plans, func(p Plan) bool { return p.Adoption != nil || !p.At.After(now) || added != nil && p.ID == added.ID })
	if added != nil && len(plans) > 0 { // alone, it has just been checked
		plans = append(plans, *added)
		slices.SortFunc(plans, func(a, b Plan) int { return cmp.Compare(a.ID, b.ID) })
	}
	for i := range plans {
		p := &plans[i]
		var known []i18n.Text // the conflicts that exist without this load, in things that it leaves alone
		if added != nil && p.ID == added.ID {
			p = added
			_, p.Overrides, _ = p.AppliedTo(file) // previewPlan meets the same error
		} else if before != nil {
			changed := organisation.Differences(reparsed(file), reparsed(before))
			before, known, _ = p.AppliedTo(before) // after an error, no conflict of a later plan counts as known
			known = without(known, changed)
		}
		next, conflicts, err := svc.previewPlan(ctx, p, file)
		switch {
		case errors.Is(err, errs.ErrInvalid), errors.Is(err, errs.ErrDenied), errors.Is(err, errs.ErrConflict):
			l.warnOfPlan(p, i18n.T("the file scheduled for %s can no longer be recorded; correct it and load it again for that date: %v", p.Date(), i18n.ErrorText(err)))
			continue
		case err != nil:
			return err
		case len(without(conflicts, known)) > 0:
			outcome := i18n.T("the file will not overwrite the values of that change, but what it removes is still removed")
			if p.overrides(conflicts) {
				outcome = i18n.T("from that date the file prevails")
			}
			l.warnOfPlan(p, i18n.T("the file scheduled for %s and a change before that date both alter %v; %v", p.Date(), i18n.Join(without(conflicts, known), ", "), outcome))
		}
		file = next
	}
	return nil
}

// AppliedTo returns what a scheduled file makes of a district's file, and where it conflicts with the changes that
// were made since it was scheduled. In a conflict it overwrites no value, unless its author was warned of every
// conflict. The result may have errors of its own.
func (p *Plan) AppliedTo(before *organisation.File) (after *organisation.File, conflicts []i18n.Text, err error) {
	if p.Base == nil {
		return source.District(p.Name, p.File).File, nil, nil
	}
	current := source.FormatDistrict(before)
	if after, conflicts, err = mergeFiles(organisation.Merge, p.Base, p.File, current); p.overrides(conflicts) {
		return after, conflicts, err
	}
	return mergeFiles(organisation.MergeYielding, p.Base, p.File, current)
}

// overrides reports whether the plan's author was warned of all the conflicts.
func (p *Plan) overrides(conflicts []i18n.Text) bool {
	return len(without(conflicts, p.Overrides)) == 0
}

// without returns a copy of things that lacks the others.
func without(things, others []i18n.Text) []i18n.Text {
	return slices.DeleteFunc(slices.Clone(things), func(thing i18n.Text) bool { return slices.Contains(others, thing) })
}

// reparsed returns a copy of a file in which equal values look alike.
func reparsed(f *organisation.File) *organisation.File {
	return source.District("", source.FormatDistrict(f)).File
}

// previewPlan is [Plan.AppliedTo] that also checks the result.
func (svc *Service) previewPlan(ctx context.Context, p *Plan, before *organisation.File) (after *organisation.File, conflicts []i18n.Text, err error) {
	if after, conflicts, err = p.AppliedTo(before); err != nil {
		return nil, nil, err
	}
	text := source.FormatDistrict(after)
	if state := svc.Node.Registers.Cached(p.District); state != nil {
		for _, u := range state.Timeline.Latest().Units() {
			if before.Unit(u.ID) == nil { // the register has yet to learn who succeeds it, so only the file can be checked
				return after, conflicts, errmap.WrapFileError(source.District(p.Name, text).Faults().Err())
			}
		}
	}
	f, err := svc.checkPlanAs(ctx, p, text, 0)
	if err != nil {
		return after, conflicts, err
	}
	_, err = svc.preview(ctx, f)
	return after, conflicts, err
}
