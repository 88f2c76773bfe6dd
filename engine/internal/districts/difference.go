package districts

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/organisation"
)

// Difference returns the records that make a register agree with the standard of its keeper, or none if it is not
// behind. They are ordinary records, each under the name of whoever changed the standard, and end with a
// [register.Copy]. It reads no store.
func Difference(standardOwner, district *configlog.State, now time.Time) ([]configlog.Record, error) {
	if !district.IsBehind(standardOwner, now) {
		return nil, nil
	}

	now = calendar.Later(now, calendar.Later(standardOwner.At, district.At)) // another node's clock may be ahead
	diff := &difference{standardOwner: standardOwner, district: district, batch: district.NewBatch(), at: now}
	diff.copied = map[string]int{}
	if err := diff.addCalendar(); err != nil {
		return nil, err
	}
	diff.addMembership()

	// Each change that the district has missed gets an instant of its own, so that an application which was received
	// in between still finds its version.
	missed, next := diff.missedChanges()
	for _, effective := range missed[:len(missed)-1] {
		differs := diff.addVersions(effective)
		if differs {
			diff.addCopy(configlog.Copy{Effective: effective})
			diff.at = diff.at.Add(calendar.Tick)
		}
	}

	last := configlog.Copy{Next: next}
	differs := diff.addVersions(now)
	if differs {
		last.Effective = missed[len(missed)-1]
	}
	diff.addWithdrawals(now)
	diff.addCopy(last)
	return diff.batch.Records, diff.err
}

// difference is the state of one call of [Difference].
type difference struct {
	standardOwner, district *configlog.State
	batch                   *configlog.Batch
	at                      time.Time      // of the next record
	copied                  map[string]int // the versions in the batch, by procedure
	err                     error          // the first error of the batch
}

// add adds records by an author of the keeper's register.
func (d *difference) add(by string, records ...configlog.Record) {
	// In another district's register, a plain id would name one of its own officers.
	isStandardOwnersOfficer := by != configlog.CommandLine && !strings.Contains(by, ":")
	if isStandardOwnersOfficer && d.standardOwner.District != d.district.District {
		by = d.standardOwner.District + ":" + by
	}
	d.err = cmp.Or(d.err, d.batch.Add(by, d.at, records...))
}

func (d *difference) addCopy(body configlog.Copy) {
	body.Mark = d.standardOwner.MarkFor(d.district.District)
	by, _, _ := d.standardOwner.StandardAuthors()
	d.add(by, configlog.Evidence(configlog.CopyKind, d.standardOwner.District, body))
}

// missedChanges returns when adoptions have started or ended since the last copy, and when one does so next. If there
// is no change to date, missed has only the zero time.
func (d *difference) missedChanges() (missed []time.Time, next time.Time) {
	since := cmp.Or(d.district.Copy().At, d.at)
	if d.isNewMember() { // it enters what was received before it existed, as by the wards that it continues
		since = time.Time{}
	} else if d.hasJustMerged() { // the pilots of its predecessors have covered it since then
		missed = append(missed, since)
	}

	for _, instant := range d.standardOwner.StartsAndEnds(since) {
		if instant.After(d.at) {
			next = instant
			break
		}
		missed = append(missed, instant)
	}

	if missed == nil {
		missed = []time.Time{{}}
	}
	return missed, next
}

// hasJustMerged reports whether the district is a member that has made no copy since it took over another.
func (d *difference) hasJustMerged() bool {
	org := d.district.Timeline.Latest()
	return org.Membership() != nil && len(org.Continues()) > 0 && d.district.Copy().Position == 0
}

// isNewMember reports whether the district was created as a member, and has no copy yet.
func (d *difference) isNewMember() bool {
	last := d.district.Copy()
	began := d.district.Timeline.NextChange(time.Time{})
	return d.district.Timeline.Latest().Membership() != nil && last.Position == 0 && last.At.Equal(began)
}

// addCalendar adds the calendar of the standard, with the district's own hours and days off.
func (d *difference) addCalendar() error {
	isMember := d.district.Timeline.Latest().Membership() != nil
	owner := d.district // of the hours and days off that are laid over an adopted calendar
	if isMember {
		owner = d.standardOwner
	}

	adoption := d.standardOwner.AdoptionFor(d.district, configlog.BaseCalendar, d.at)
	cal, kept, err := standardCalendar(owner, adoption)
	if err != nil {
		return err
	}
	_, _, by := d.standardOwner.StandardAuthors()
	if cal.Version() != owner.LatestCalendar().Version() {
		by = adoption.By
	}

	if isMember {
		cal, kept, err = copiedCalendar(d.district, cal)
		if err != nil {
			return err
		}
	}

	records, err := d.district.RecordsForCalendar(cal, nil, by, d.at)
	if err != nil {
		return err
	}
	records, err = d.district.WithOverrides(records, jsonOf(kept), by, d.at)
	d.add(by, records...)
	return err
}

// addMembership adds the changes of a member's standard units and bindings.
func (d *difference) addMembership() {
	org := d.district.Timeline.Latest()
	if org.Membership() == nil {
		return
	}
	next := organisation.NewMembership(d.standardOwner.District, d.standardOwner.Timeline.Latest(), org.IsDepartment())
	if jsonOf(next) == jsonOf(org.Membership()) {
		return
	}

	file := org.File(d.district.District, nil)
	before := file.Facts()
	d.followMissedUnits(file)
	file.Follow(next)

	_, by, _ := d.standardOwner.StandardAuthors()
	for _, fact := range organisation.Diff(before, file.Facts()) {
		d.add(by, configlog.Record{Kind: string(fact.Kind), Key: fact.Key, Body: fact.Body})
	}
}

// followMissedUnits takes a member's file through the standards since its last copy, because the latest need not name
// the units that an earlier one has dissolved.
func (d *difference) followMissedUnits(file *organisation.File) {
	timeline := d.standardOwner.Timeline
	for at := timeline.NextChange(d.district.Copy().At); !at.IsZero(); at = timeline.NextChange(at.Add(calendar.Tick)) {
		if then := timeline.At(at.Add(calendar.Tick)); then.Wards() != nil {
			file.Follow(organisation.NewMembership(d.standardOwner.District, then, file.Membership.IsDepartment))
		}
	}
}

// addVersions adds the versions that the standard gives the district at an instant, and reports whether any differs.
func (d *difference) addVersions(effective time.Time) (differs bool) {
	org := d.district.Timeline.Latest()
	for _, name := range slices.Concat(d.standardOwner.Adopted(), org.Procedures()) {
		running, isCopied := d.copied[name]
		if !isCopied {
			running = org.Version(name)
		}
		version := d.standardOwner.VersionFor(d.district, name, effective)
		// A new member need not go back to the time before a procedure's first adoption.
		isBeforeAdoption := version == 0 && !isCopied && effective.Before(d.district.Copy().At)
		if version == running || isBeforeAdoption {
			continue
		}

		record := configlog.Record{Kind: string(organisation.ProcedureFact), Key: name}
		if version != 0 { // a fact without a body removes the procedure
			record.Body = strconv.Itoa(version)
		}
		by := d.standardOwner.AdoptionFor(d.district, name, effective).By
		if version < running {
			by = cmp.Or(d.lastAdoption(name, running).EndedBy, by)
		}

		d.add(cmp.Or(by, configlog.CommandLine), record) // a restore of the keeper may have lost the adoption
		d.copied[name] = version
		differs = true
	}
	return differs
}

// lastAdoption returns the adoption of a version that covers the district for longest, or the zero Adoption.
func (d *difference) lastAdoption(procedure string, version int) (last configlog.Adoption) {
	for _, a := range d.standardOwner.Adoptions(procedure) {
		if a.Version != version || !a.Covers(d.district) {
			continue
		}
		if a.Until.IsZero() {
			return a
		}
		if a.Until.After(last.Until) {
			last = a
		}
	}
	return last
}

// addWithdrawals says which versions have been withdrawn as faulty, or adopted again.
func (d *difference) addWithdrawals(now time.Time) {
	for _, name := range d.standardOwner.Adopted() {
		var seen []int
		for _, adoption := range d.standardOwner.Adoptions(name) {
			if slices.Contains(seen, adoption.Version) || !adoption.Covers(d.district) {
				continue
			}
			seen = append(seen, adoption.Version)

			last := d.lastAdoption(name, adoption.Version)
			isFaulty := last.IsFaulty && last.HasEnded(now)
			if isFaulty != d.district.IsFaulty(name, last.Version) {
				key := name + "@" + strconv.Itoa(last.Version)
				body := configlog.Withdrawal{Procedure: name, Version: last.Version, IsLifted: !isFaulty}
				d.add(cmp.Or(last.EndedBy, last.By), configlog.Evidence(configlog.WithdrawalKind, key, body))
			}
		}
	}
}
