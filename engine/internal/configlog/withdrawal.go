package configlog

import (
	"slices"

	"github.com/motcua/motcua/engine/i18n"
)

// Withdrawal is the body of a record of [WithdrawalKind]. A register gets one when a version of a procedure is
// withdrawn from its district, and another when that is lifted.
type Withdrawal struct {
	Procedure string `json:"procedure"`
	Version   int    `json:"version"`
	IsLifted  bool   `json:"lifted,omitempty"`
}

// addWithdrawal applies a record of WithdrawalKind, or returns why it is invalid. It replaces any earlier record about
// the same version.
func (s *State) addWithdrawal(r *Record) (reason i18n.Text) {
	var withdrawal Withdrawal
	if reason := r.readBody(&withdrawal); !reason.IsZero() {
		return reason
	}

	others := slices.DeleteFunc(slices.Clone(s.withdrawals), func(earlier Withdrawal) bool {
		return earlier.Procedure == withdrawal.Procedure && earlier.Version == withdrawal.Version
	})
	s.withdrawals = append(others, withdrawal)
	return i18n.Text{}
}

// IsFaulty reports whether the register says that a version is withdrawn, so that no earlier receipt may choose it.
func (s *State) IsFaulty(procedure string, version int) bool {
	return slices.ContainsFunc(s.withdrawals, func(w Withdrawal) bool {
		return w.Procedure == procedure && w.Version == version && !w.IsLifted
	})
}
