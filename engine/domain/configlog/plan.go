package configlog

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/i18n"
)

// Schedule holds configuration changes that are to take effect on a given date, keyed by [PlanKey]. A configuration
// record of kind [ScheduleKind] also stores a Schedule, which lists only the changes that the record schedules,
// replaces or removes.
type Schedule map[string]Plan

// Plan is the configuration log's reference to a configuration change that is scheduled for a later date. The change
// itself is stored outside the log, and Digest makes tampering with it detectable. The zero Plan means that the change
// is no longer scheduled.
type Plan struct {
	Digest string `json:"digest,omitempty"` // see [PlanDigest]
	By     string `json:"by,omitempty"`     // the author under whose name the change will be recorded
}

// PlanKey returns the key of a [Plan] in a [Schedule], in the form "DISTRICT/ID". The district is needed because a log
// can mention another district's plan: before a merger, an old district records the plan that will create the new one.
func PlanKey(district, id string) string { return district + "/" + id }

// PlanDate returns the date for which a configuration change is scheduled. It parses the start of the change's id,
// which has the form YYYY-MM-DD.
func PlanDate(id string) calendar.Date {
	on, _ := calendar.ParseDate(id[:min(len(id), len(time.DateOnly))])
	return on
}

// PlanDigest returns the SHA-256, in hex, of the stored bytes of a plan. Plans are stored outside the configuration
// log, so the log records this digest to detect tampering.
func PlanDigest(value []byte) string {
	sum := sha256.Sum256(value)
	return hex.EncodeToString(sum[:])
}

// Schedule returns every scheduled configuration change that the log has mentioned. A change that is no longer
// scheduled has the zero [Plan]. The caller must not modify the result.
func (s *State) Schedule() Schedule { return s.schedule }

// DamagedPlans detects tampering with plans, which are configuration changes that are scheduled for a later date. Plans
// are stored outside the configuration log, and the log records their digests. stored holds the content of each plan,
// by id. The result has the sorted ids of the plans that are missing, were altered, or were never recorded.
//
// A stored plan that is no longer scheduled is not reported. An interrupted operation can leave such a plan behind, and
// it is never used.
func (s *State) DamagedPlans(stored map[string][]byte) (ids []string) {
	// Find the plans that are missing or were altered. Skip plans of other districts, such as the plan that creates
	// this district's successor in a merger. Both loops sort their keys only because deterministic packages are not
	// allowed to range over a map.
	for _, key := range slices.Sorted(maps.Keys(s.schedule)) {
		plan := s.schedule[key]
		id, isOwn := strings.CutPrefix(key, PlanKey(s.District, ""))
		isScheduled := plan.Digest != ""
		if isOwn && isScheduled && plan.Digest != PlanDigest(stored[id]) {
			ids = append(ids, id)
		}
	}

	// Find the plans that were never recorded. Skip a district that has no records: it does not exist yet, so its own
	// log cannot have recorded the plan that will create it.
	for _, id := range slices.Sorted(maps.Keys(stored)) {
		_, isRecorded := s.schedule[PlanKey(s.District, id)]
		if !isRecorded && s.Position > 0 {
			ids = append(ids, id)
		}
	}

	slices.Sort(ids)
	return ids
}

// addSchedule applies a record that adds, replaces or removes scheduled configuration changes. It returns why the
// record is invalid, or the zero Text.
func (s *State) addSchedule(r *Record) (reason i18n.Text) {
	var changes Schedule
	if reason := r.readBody(&changes); !reason.IsZero() {
		return reason
	}

	next := Schedule{} // copy the map, because earlier states share it
	maps.Copy(next, s.schedule)
	maps.Copy(next, changes)
	s.schedule = next
	return i18n.Text{}
}
