package sim

import (
	"maps"
	"slices"
	"time"
)

// limitOf has the working days that each version of the letter allows.
var limitOf = map[int]int{1: 5, 2: 3, 3: 8, 4: 6}

// standardModel says what a province has decided. It learns only from the steps, and shares no code with the engine.
type standardModel struct {
	officeDays
	adoptions []adoptionModel
	// wards includes those that have been merged into others.
	wards map[string]*wardModel
}

// adoptionModel is a version for some time. until is zero if it has no end, and wards is empty if it is for all.
type adoptionModel struct {
	version     int
	from, until time.Time
	wards       []string
}

func (a adoptionModel) hasEnded(at time.Time) bool {
	return !a.until.IsZero() && (!a.until.After(at) || !a.until.After(a.from))
}

// wardModel is what sets a ward apart. The zero value is a ward without any exception.
type wardModel struct {
	officeDays
	// lineage says since when the ward answers for itself and for each predecessor.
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

// officeWeek is a week that begins on Monday. It applies from the day after it was decided.
type officeWeek struct {
	decided           string
	days, closingHour int
}

func dateOf(t time.Time) string { return t.Format(time.DateOnly) }

func midnightOf(t time.Time) time.Time {
	return time.Date(t.Year(), t.Month(), t.Day(), 0, 0, 0, 0, t.Location())
}

// weekOn returns the week that applies on a day, which is usual before any change.
func (o *officeDays) weekOn(day time.Time, usual officeWeek) officeWeek {
	for _, week := range slices.Backward(o.weeks) {
		if week.decided < dateOf(day) {
			return week
		}
	}
	return usual
}

// due returns the closing time of the last working day that a version allows. The day of the receipt does not count.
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

// covering returns the adoptions that are meant for a ward at an instant, and have not ended.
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

// history returns the versions that a ward has run from a receipt until now.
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

// versionFor returns the version of a receipt that is entered now. A version gives way to the one that replaced it if
// it is withdrawn, or if the ward last left it for a lower one.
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

// dependsOnPastPilot reports whether a ward had a pilot at an earlier receipt, or when its version was replaced.
func (m *standardModel) dependsOnPastPilot(ward *wardModel, receipt, now time.Time) bool {
	return receipt.Before(now) && m.versionFor(ward, receipt, now) != m.versionFor(new(wardModel), receipt, now)
}

// adopt adds an adoption. It replaces the same one if that has yet to start.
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

// withdraw gives an end to the adoptions of a version.
func (m *standardModel) withdraw(version int, until, now time.Time) {
	for i, a := range m.adoptions {
		if a.version == version && !a.hasEnded(now) {
			m.adoptions[i].until = until
		}
	}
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

// mayHaveOwnDays reports whether anything has ever set the ward's calendar apart.
func (w *wardModel) mayHaveOwnDays() bool {
	return len(w.daysOff)+len(w.weeks) > 0 || !w.joined.IsZero()
}
