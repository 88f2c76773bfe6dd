package register

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/journal"
)

// Withdrawal is the body of a record of [WithdrawalKind]. Every district's register gets one when a version of a
// procedure is withdrawn from all districts, and another when that is lifted.
type Withdrawal struct {
	Procedure string `json:"procedure"`
	Version   int    `json:"version"`
	IsLifted  bool   `json:"lifted,omitempty"`
	// At is the time of the record. It is not part of the body.
	At time.Time `json:"at,omitzero"`
}

// Withdrawals returns the latest record about each version, since the district came to this database. The caller
// must not modify the result.
func (s *State) Withdrawals() []Withdrawal { return s.withdrawals }

// addWithdrawal takes in a record of WithdrawalKind.
func (s *State) addWithdrawal(r *Record) (reason i18n.Text) {
	var w Withdrawal
	if err := json.Unmarshal([]byte(r.Body), &w); err != nil {
		return journal.Unreadable(err)
	}
	w.At = r.At.UTC()
	others := slices.DeleteFunc(slices.Clone(s.withdrawals), func(earlier Withdrawal) bool {
		return earlier.Procedure == w.Procedure && earlier.Version == w.Version
	})
	s.withdrawals = append(others, w)
	return reason
}
