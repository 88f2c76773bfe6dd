package admin

import "github.com/motcua/motcua/engine/domain/configlog"

// One call of [Client.Adopt] can start several versions of a procedure, each on its own date. Each district's element
// of the response describes the first of them, and the forecasts describe them all.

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

// recordUse records what std's changes do in district, for [adopter.noteLeftAlone]. It also notes any pilot that they
// end there.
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
