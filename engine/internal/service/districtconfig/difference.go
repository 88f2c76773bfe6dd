package districtconfig

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/organisation"
)

// Difference returns the records to append to a district's configuration log, so that it catches up with the calendar,
// procedure versions and units that are prescribed for it. If the district takes these from its province, pass the
// province's configuration as standardOwner. Otherwise pass the district's own configuration or, if it was merged into
// another district, that district's.
//
// The result is empty if the district is up to date. Otherwise each record is attributed to the author of the change
// that it copies. The last record is a [configlog.Copy], which marks the district as up to date. Difference does not
// access the store.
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

	// The district may have missed several changes of procedure version. Record when each took effect, so that an
	// application received between two changes still gets the version that applied then.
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

// difference holds the working state of [Difference] while it collects the records that bring a district up to date.
// The standardOwner field is the configuration log that prescribes the district's calendar, procedure versions and
// units. That is its province's log, or its own log if the district is independent.
type difference struct {
	standardOwner, district *configlog.State
	batch                   *configlog.Batch
	at                      time.Time      // timestamp for the next record
	copied                  map[string]int // the latest version added to the batch, by procedure name
	err                     error          // the first error from adding to the batch
}

// add appends records to d.batch, the pending changes to a district's configuration log, and saves the first error in
// d.err. The records copy a change from d.standardOwner, which is usually the district's province. author is who made
// the original change.
func (d *difference) add(author string, records ...configlog.Record) {
	// Write an officer of another district as "district:officer". A plain id would mean one of this district's own
	// officers.
	isStandardOwnersOfficer := author != configlog.CommandLine && !strings.Contains(author, ":")
	if isStandardOwnersOfficer && d.standardOwner.District != d.district.District {
		author = d.standardOwner.District + ":" + author
	}
	d.err = cmp.Or(d.err, d.batch.Add(author, d.at, records...))
}

// addCopy appends a record saying that the district has copied the shared configuration of d.standardOwner, usually its
// province. The record identifies the version that was copied, so that a later change can be detected.
func (d *difference) addCopy(body configlog.Copy) {
	body.Mark = d.standardOwner.MarkFor(d.district.District)
	by, _, _ := d.standardOwner.StandardAuthors()
	d.add(by, configlog.Evidence(configlog.CopyKind, d.standardOwner.District, body))
}

// missedChanges returns the times of the changes that a district has yet to copy from d.standardOwner, which is usually
// its province. A change is the start or end of a procedure version or a calendar. The times are in ascending order. If
// there are none, the list holds a single zero time.
//
// The second result is the time of the first change that is still in the future, or zero.
func (d *difference) missedChanges() (missed []time.Time, next time.Time) {
	since := cmp.Or(d.district.Copy().At, d.at)
	// A newly created district copies its province's whole history, because its staff may enter applications that were
	// received before the district existed.
	if d.isNewMember() {
		since = time.Time{}
	} else if d.hasJustMerged() { // the merger may itself have changed which versions apply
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

// hasJustMerged reports whether the district has absorbed other districts, and has not been synchronised with its
// province's configuration since then. Such a district may not yet run the procedure versions that were adopted for the
// absorbed districts. The result is false if the district does not take its configuration from a province.
func (d *difference) hasJustMerged() bool {
	org := d.district.Timeline.Latest()
	return org.Membership() != nil && len(org.Continues()) > 0 && d.district.Copy().Position == 0
}

// isNewMember reports whether the district was created as a member of a province, and is now copying the province's
// configuration for the first time. Such a district needs the province's whole history of procedure versions.
//
// Until a district has copied anything, Copy().Position is 0, and Copy().At is when the district was created, joined
// the province or absorbed another district.
func (d *difference) isNewMember() bool {
	last := d.district.Copy()
	began := d.district.Timeline.NextChange(time.Time{})
	return d.district.Timeline.Latest().Membership() != nil && last.Position == 0 && last.At.Equal(began)
}

// addCalendar adds the records that switch a district to the calendar that is now prescribed for it. The district keeps
// its own office hours and days off.
//
// For a member of a province, the calendar has three layers: the base calendar that the province has adopted, the
// province's own hours and days off, and the member's. An independent district has only the base calendar and its own
// layer.
func (d *difference) addCalendar() error {
	isMember := d.district.Timeline.Latest().Membership() != nil
	owner := d.district // the district that adopted the base calendar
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

// addMembership brings a district's units and role bindings into line with what its province now prescribes, by adding
// configuration records to d. It does nothing for a district that is not a member of a province.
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

// followMissedUnits updates the units in a member district's file. A province defines units that its members must have.
// followMissedUnits applies, oldest first, each change to those units since the district was last synchronised with the
// province.
//
// Applying only the latest state is not enough. An earlier change may have dissolved a unit and named its successor,
// and the latest state need not mention that unit.
func (d *difference) followMissedUnits(file *organisation.File) {
	timeline := d.standardOwner.Timeline
	for at := timeline.NextChange(d.district.Copy().At); !at.IsZero(); at = timeline.NextChange(at.Add(calendar.Tick)) {
		if then := timeline.At(at.Add(calendar.Tick)); then.Wards() != nil {
			file.Follow(organisation.NewMembership(d.standardOwner.District, then, file.Membership.IsDepartment))
		}
	}
}

// addVersions helps a district catch up with the procedure versions that are chosen for it, for example by its
// province. It adds the configuration records that switch the district to the versions chosen as of the given time, and
// reports whether it added any.
//
// It is called once for each change of versions that the district has missed. Each call builds on the records of the
// earlier calls.
func (d *difference) addVersions(effective time.Time) (differs bool) {
	org := d.district.Timeline.Latest()
	for _, name := range slices.Concat(d.standardOwner.Adopted(), org.Procedures()) {
		running, isCopied := d.copied[name]
		if !isCopied {
			running = org.Version(name)
		}
		version := d.standardOwner.VersionFor(d.district, name, effective)
		// A new district replays its province's history from before the district existed. Do not remove one of its
		// procedures just because the province had not adopted it yet.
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

		// The author is unknown if the original change was lost in a restore from backup. Record the operator instead.
		d.add(cmp.Or(by, configlog.CommandLine), record)
		d.copied[name] = version
		differs = true
	}
	return differs
}

// lastAdoption returns the last period in which d.district was to run the given procedure version. A version can have
// several periods, because it can be withdrawn and adopted again. The last period is the one that ends latest, or that
// has no end. The result is the zero Adoption if the version was never adopted for the district.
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

// addWithdrawals keeps the district's log up to date about faulty procedure versions. It adds a record for each version
// that has been withdrawn as faulty, unless the log already says so. It also adds a record when such a withdrawal has
// been lifted.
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
