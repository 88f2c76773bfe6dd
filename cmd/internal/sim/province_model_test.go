package sim

import (
	"maps"
	"slices"
	"time"
)

// limitOf has the working days that each version of the letter allows.
var limitOf = map[int]int{1: 5, 2: 3, 3: 8, 4: 6}

// standardModel predicts the province's standard: the procedure versions and the calendar that apply in each ward. It
// is updated only by the steps of the script, and shares no code with the engine.
type standardModel struct {
	officeDays
	adoptions []adoptionModel
	// wards includes those that have been merged into others.
	wards map[string]*wardModel
}

// adoptionModel is the adoption of a version for a period. The field until is zero if the period has no end. The field
// wards is empty if the adoption applies to all wards.
type adoptionModel struct {
	version     int
	from, until time.Time
	wards       []string
}

func (a adoptionModel) hasEnded(at time.Time) bool {
	return !a.until.IsZero() && (!a.until.After(at) || !a.until.After(a.from))
}

// wardModel holds the ways in which a ward differs from its province. The zero value is a ward that does not differ.
type wardModel struct {
	officeDays
	// lineage holds the ward and each ward that was merged into it, with the time at which the ward took it over.
	lineage map[string]time.Time
	// joined is when it last returned to the province, or zero.
	joined        time.Time
	isIndependent bool
	isMerged      bool
}

// officeDays are the days off and the changes of hours of a province or a ward.
type officeDays struct {
	daysOff []string
	weeks   []officeWeek
}

// officeWeek describes the weekly office hours: the number of open days, counted from Monday, and the closing hour. The
// hours apply from the day after they were decided.
type officeWeek struct {
	decided           string
	days, closingHour int
}

func dateOf(t time.Time) string { return t.Format(time.DateOnly) }

func midnightOf(t time.Time) time.Time {
	return time.Date(t.Year(), t.Month(), t.Day(), 0, 0, 0, 0, t.Location())
}

// weekOn returns the office hours that apply on a day. Before the first change, it returns the parameter usual.
func (o *officeDays) weekOn(day time.Time, usual officeWeek) officeWeek {
	for _, week := range slices.Backward(o.weeks) {
		if week.decided < dateOf(day) {
			return week
		}
	}
	return usual
}

// due returns the closing time of the last working day that a version allows. The day of receipt does not count.
func (m *standardModel) due(ward *wardModel, version int, receipt time.Time) time.Time {
	day := midnightOf(receipt)
	var week officeWeek
	for left := limitOf[version]; left > 0; {
		day = day.AddDate(0, 0, 1)
		week = m.weekOn(day, officeWeek{days: 5, closingHour: 17})
		isOff := slices.Contains(m.daysOff, dateOf(day)) || slices.Contains(ward.daysOff, dateOf(day))
		if !isOff && day.Weekday() != time.Sunday && int(day.Weekday()) <= week.days {
			left--
		}
	}
	return day.Add(time.Duration(ward.weekOn(day, week).closingHour) * time.Hour)
}

// covering returns the adoptions that concern a ward at a given time and have not ended. They need not have started.
func (m *standardModel) covering(ward *wardModel, at time.Time) []adoptionModel {
	answersFor := func(name string) bool {
		since, ok := ward.lineage[name]
		return ok && !since.After(at)
	}
	return filter(m.adoptions, func(a adoptionModel) bool {
		return !a.hasEnded(at) && (len(a.wards) == 0 || slices.ContainsFunc(a.wards, answersFor))
	})
}

// running returns the highest version in force in a ward at an instant.
func (m *standardModel) running(ward *wardModel, at time.Time) (version int) {
	for _, a := range m.covering(ward, at) {
		if !a.from.After(at) {
			version = max(version, a.version)
		}
	}
	return version
}

// history returns the versions that a ward has run from a time of receipt until now.
func (m *standardModel) history(ward *wardModel, receipt, now time.Time) (versions []int) {
	instants := slices.AppendSeq([]time.Time{receipt}, maps.Values(ward.lineage))
	for _, a := range m.adoptions {
		instants = append(instants, a.from, a.until)
	}
	for _, at := range slices.SortedFunc(slices.Values(instants), time.Time.Compare) {
		if !at.Before(receipt) && !at.After(now) {
			versions = append(versions, m.running(ward, at))
		}
	}
	return slices.Compact(versions)
}

// versionFor returns the version for a case that was received earlier and is entered now. This is the version of the
// time of receipt, unless that version is withdrawn or the ward last left it for a lower one. The version that replaced
// it is then considered in the same way.
func (m *standardModel) versionFor(ward *wardModel, receipt, now time.Time) int {
	isAdopted := map[int]bool{}
	for _, a := range m.covering(ward, now) {
		isAdopted[a.version] = true
	}

	history := m.history(ward, receipt, now)
	isTakenBack := map[int]bool{}
	for i, version := range history {
		isTakenBack[version] = i+1 < len(history) && history[i+1] < version
	}
	return filter(history, func(version int) bool { return isAdopted[version] && !isTakenBack[version] })[0]
}

// dependsOnPastPilot reports whether a case that was received earlier gets another version in this ward than in a ward
// that never had a pilot.
func (m *standardModel) dependsOnPastPilot(ward *wardModel, receipt, now time.Time) bool {
	return receipt.Before(now) && m.versionFor(ward, receipt, now) != m.versionFor(new(wardModel), receipt, now)
}

// adopt adds an adoption. It replaces an adoption of the same version for the same wards, if that one has not started
// yet.
func (m *standardModel) adopt(next adoptionModel, now time.Time) {
	m.adoptions = slices.DeleteFunc(m.adoptions, func(a adoptionModel) bool {
		return a.version == next.version && slices.Equal(a.wards, next.wards) && a.from.After(now)
	})
	m.adoptions = append(m.adoptions, next)
}

// blocksSchedule reports whether next would start before a lower version that is scheduled, and so keep that version
// from starting in a member or in a ward that is yet to be founded.
func (m *standardModel) blocksSchedule(next adoptionModel, now time.Time) bool {
	after := standardModel{adoptions: slices.Clone(m.adoptions)}
	after.adopt(next, now)
	wards := []*wardModel{{}}
	for _, name := range filter(m.liveWards(), m.isMember) {
		wards = append(wards, m.wards[name])
	}

	return slices.ContainsFunc(m.adoptions, func(scheduled adoptionModel) bool {
		at := scheduled.from
		isBlockedIn := func(ward *wardModel) bool {
			wouldStart := m.running(ward, at) > m.running(ward, at.Add(-time.Second))
			return wouldStart && after.running(ward, at) > m.running(ward, at)
		}
		return at.After(next.from) && slices.ContainsFunc(wards, isBlockedIn)
	})
}

// withdraw sets the end of all adoptions of a version that have not ended yet.
func (m *standardModel) withdraw(version int, until, now time.Time) {
	for i, a := range m.adoptions {
		if a.version == version && !a.hasEnded(now) {
			m.adoptions[i].until = until
		}
	}
}

// revivesOutdated reports whether, after the withdrawal of a version, some member would ever run another version that
// started before a lower one, and so lacks that one's changes.
func (m *standardModel) revivesOutdated(version int, until, now time.Time) bool {
	after := standardModel{adoptions: slices.Clone(m.adoptions)}
	after.withdraw(version, until, now)
	instants := []time.Time{now}
	for _, a := range after.adoptions {
		instants = append(instants, a.from, a.until)
	}

	for _, name := range filter(m.liveWards(), m.isMember) {
		ward := m.wards[name]
		for _, at := range filter(instants, func(at time.Time) bool { return !at.Before(now) }) {
			revived := after.running(ward, at)
			started := filter(after.covering(ward, at), func(a adoptionModel) bool { return !a.from.After(at) })
			isOutdated := func(a adoptionModel) bool {
				isLowerAndLater := func(b adoptionModel) bool { return b.version < a.version && b.from.After(a.from) }
				return a.version == revived && slices.ContainsFunc(started, isLowerAndLater)
			}
			if revived != m.running(ward, at) && slices.ContainsFunc(started, isOutdated) {
				return true
			}
		}
	}
	return false
}

// liveWards returns the names of the wards that take applications, sorted.
func (m *standardModel) liveWards() []string {
	return filter(sortedKeys(m.wards), func(name string) bool { return !m.wards[name].isMerged })
}

func (m *standardModel) isMember(name string) bool {
	ward := m.wards[name]
	return ward != nil && !ward.isMerged && !ward.isIndependent
}

// merge hands the pilots of some wards, and of their predecessors, to a successor.
func (m *standardModel) merge(successor string, continued []string, since time.Time) {
	for _, name := range continued {
		m.wards[name].isMerged = true
		for predecessor := range m.wards[name].lineage {
			m.wards[successor].lineage[predecessor] = since
		}
	}
}

// isPilot reports whether a ward runs another version than the others at an instant.
func (m *standardModel) isPilot(ward *wardModel, at time.Time) bool {
	return m.running(ward, at) != m.running(new(wardModel), at)
}

// mayHaveOwnDays reports whether the ward's calendar may differ from the province's.
func (w *wardModel) mayHaveOwnDays() bool {
	return len(w.daysOff)+len(w.weeks) > 0 || !w.joined.IsZero()
}
