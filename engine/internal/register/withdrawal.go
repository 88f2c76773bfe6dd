package register

import (
	"slices"
	"time"

	"github.com/motcua/motcua/engine/i18n"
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

// addWithdrawal applies a record of WithdrawalKind, or returns why it is invalid. It replaces any earlier record about
// the same version.
func (s *State) addWithdrawal(r *Record) (reason i18n.Text) {
	var withdrawal Withdrawal
	if reason := r.readBody(&withdrawal); !reason.IsZero() {
		return reason
	}
	withdrawal.At = r.At.UTC()

	others := slices.DeleteFunc(slices.Clone(s.withdrawals), func(earlier Withdrawal) bool {
		return earlier.Procedure == withdrawal.Procedure && earlier.Version == withdrawal.Version
	})
	s.withdrawals = append(others, withdrawal)
	return i18n.Text{}
}
