package register

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/calendar"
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
	for _, key := range slices.Sorted(maps.Keys(s.schedule)) {
		p := s.schedule[key]
		id, isOwn := strings.CutPrefix(key, PlanKey(s.District, ""))
		if isOwn && p.Digest != "" && p.Digest != PlanDigest(stored[id]) {
			ids = append(ids, id)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(stored)) {
		if _, ok := s.schedule[PlanKey(s.District, id)]; !ok && s.Position > 0 {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

// addSchedule takes in a record of ScheduleKind.
func (s *State) addSchedule(r *Record) error {
	var changes Schedule
	if err := json.Unmarshal([]byte(r.Body), &changes); err != nil {
		return err
	}
	next := Schedule{}
	maps.Copy(next, s.schedule)
	maps.Copy(next, changes)
	s.schedule = next
	return nil
}
