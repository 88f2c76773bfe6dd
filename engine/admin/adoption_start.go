package admin

import (
	"maps"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/i18n"
)

// One call of [Client.Adopt] can start several versions of a procedure, each on its own date. The response describes
// the first of them for each district, and has a note for each date.

// A start is what comes into force on one date, and where.
type start struct {
	subjects  []*subject
	districts map[string]string // titles by id
}

// versionChange returns the version that district runs now, and the version that it runs once c has taken effect.
func (std *standard) versionChange(c change, district *configlog.State) VersionChange {
	return VersionChange{
		Procedure: c.Procedure,
		Title:     c.Title,
		From:      std.StandardOwner.VersionFor(district, c.Procedure, std.Now),
		To:        std.after.VersionFor(district, c.Procedure, c.at),
	}
}

// firstChanges returns one change for each procedure or calendar that std changes in district. That is the first change
// that gives the district another version, or the last if none does.
func (std *standard) firstChanges(district *configlog.State) (first []change) {
	for _, c := range std.changes {
		if !c.concerns(district) {
			continue
		}

		last := len(first) - 1
		if last < 0 || first[last].Procedure != c.Procedure {
			first = append(first, c)
		} else if version := std.versionChange(first[last], district); version.From == version.To {
			first[last] = c
		}
	}
	return first
}

// recordUse records what std's changes do in district, for [adopter.noteStarts] and [adopter.noteLeftAlone]. It also
// notes any pilot that they end there.
func (x *adopter) recordUse(std *standard, district *configlog.State) {
	for _, c := range std.changes {
		if !c.concerns(district) {
			continue
		}

		version := std.versionChange(c, district)
		c.isUsed = true
		c.isSuperseded = c.isSuperseded || (c.Version != 0 && version.To > c.Version)
		if x.req.Withdraw || version.To != c.Version || version.To == version.From {
			continue
		}

		date := district.Zone().DateOf(c.at)
		if !c.at.After(std.Now) {
			date = 0
		}
		if x.starts[date] == nil {
			x.starts[date] = &start{districts: map[string]string{}}
		}
		x.starts[date].subjects = appendNew(x.starts[date].subjects, c.subject)
		x.starts[date].districts[district.District] = district.Title.In(x.Lang)

		if pilot := std.pilotEndedBy(c, district); pilot != 0 {
			x.note("this ends the pilot of version %d of “%s”; to continue it, adopt a copy with a higher number for the pilot wards",
				pilot, c.Title)
		}
	}
}

// pilotEndedBy returns the version that district would still be piloting if c did not replace it for all wards, or 0.
func (std *standard) pilotEndedBy(c change, district *configlog.State) int {
	if std.isLimited() || !district.Timeline.Latest().IsWard() {
		return 0
	}
	own := std.StandardOwner.VersionFor(district, c.Procedure, c.at)
	if own <= std.StandardOwner.CommonVersion(c.Procedure, c.at) || own >= c.Version {
		return 0
	}
	return own
}

// maxNamedStarts is the largest number of versions, and of districts, that a note names for one date. More are only
// counted.
const maxNamedStarts = 5

// noteStarts adds a note for each date on which versions come into force, if there are several such dates.
func (x *adopter) noteStarts() {
	if len(x.starts) < 2 {
		return
	}

	zone := x.standards[0].StandardOwner.Zone()
	for _, date := range slices.Sorted(maps.Keys(x.starts)) {
		var versions []i18n.Text
		for _, subj := range x.starts[date].subjects {
			versions = append(versions, i18n.T("version %d of “%v”", subj.Version, subj.published.Title))
		}
		starting := i18n.Join(versions, "; ")
		if len(versions) > maxNamedStarts {
			starting = i18n.T("%d {procedure|procedures}", len(versions))
		}

		districts := slices.Sorted(maps.Values(x.starts[date].districts))
		where := i18n.Verbatim(strings.Join(districts, ", "))
		if len(districts) > maxNamedStarts {
			where = i18n.T("%d {district|districts}", len(districts))
		}

		if date == 0 {
			x.note("in force from now: %v, in %v", starting, where)
		} else {
			x.note("in force from %s: %v, in %v", zone.FormatDate(date), starting, where)
		}
	}
}
