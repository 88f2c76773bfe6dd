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

// Schedule holds the commitments to changes that are scheduled for a date, by [PlanKey]. In the body of a record of
// [ScheduleKind], it has only those that the record adds, replaces or ends.
type Schedule map[string]Plan

// Plan commits to an item of the table kv.Plan. The zero value says that the change is no longer scheduled.
type Plan struct {
	Digest string `json:"digest,omitempty"` // see [PlanDigest]
	By     string `json:"by,omitempty"`     // the author under whose name the change will be recorded
}

// PlanKey returns "DISTRICT/ID". It includes the district, because a register also commits to the plan that will
// create its successor.
func PlanKey(district, id string) string { return district + "/" + id }

// PlanDate returns the date with which the id of a plan begins.
func PlanDate(id string) calendar.Date {
	on, _ := calendar.ParseDate(id[:min(len(id), len(time.DateOnly))])
	return on
}

// PlanDigest returns the SHA-256 of the value of a plan's item, in hex.
func PlanDigest(value []byte) string {
	sum := sha256.Sum256(value)
	return hex.EncodeToString(sum[:])
}

// Schedule returns the latest commitment to each plan that the register has mentioned. It must not be changed.
func (s *State) Schedule() Schedule { return s.schedule }

// DamagedPlans returns the sorted ids of the district's plans that are missing, were altered, or were never recorded.
// stored has the values of the items, by id. An item whose plan is no longer scheduled does not count, because it is
// never used, and an interruption can leave it behind.
func (s *State) DamagedPlans(stored map[string][]byte) (ids []string) {
	// The plans that are missing or were altered. Both loops sort their keys only because a pure package may not walk a
	// map in its random order.
	for _, key := range slices.Sorted(maps.Keys(s.schedule)) {
		plan := s.schedule[key]
		id, isOwn := strings.CutPrefix(key, PlanKey(s.District, ""))
		isScheduled := plan.Digest != ""
		if isOwn && isScheduled && plan.Digest != PlanDigest(stored[id]) {
			ids = append(ids, id)
		}
	}

	// The plans that were never recorded. A district without records does not exist yet, so its own register cannot
	// have recorded the plan that will create it.
	for _, id := range slices.Sorted(maps.Keys(stored)) {
		_, isRecorded := s.schedule[PlanKey(s.District, id)]
		if !isRecorded && s.Position > 0 {
			ids = append(ids, id)
		}
	}

	slices.Sort(ids)
	return ids
}

// addSchedule applies a record of ScheduleKind, or returns why it is invalid.
func (s *State) addSchedule(r *Record) (reason i18n.Text) {
	var changes Schedule
	if reason := r.readBody(&changes); !reason.IsZero() {
		return reason
	}

	next := Schedule{} // earlier states share the old map
	maps.Copy(next, s.schedule)
	maps.Copy(next, changes)
	s.schedule = next
	return i18n.Text{}
}
