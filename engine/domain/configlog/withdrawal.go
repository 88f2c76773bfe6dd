package configlog

import (
	"slices"

	"github.com/motcua/motcua/engine/i18n"
)

// Withdrawal records that a faulty version of a procedure was withdrawn from a district, so that no new case gets that
// version. If the withdrawal is later cancelled, the configuration log gets another Withdrawal with IsLifted set. It is
// the body of a record of [WithdrawalKind].
type Withdrawal struct {
	Procedure string `json:"procedure"`
	Version   int    `json:"version"`
	IsLifted  bool   `json:"lifted,omitempty"`
}

// addWithdrawal updates s with r, a configuration log record that withdraws a version of a procedure or cancels such a
// withdrawal. Only the latest record about each version is kept. It returns a description of the problem if r is
// invalid, and otherwise the zero Text.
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

// IsFaulty reports whether the given version of a procedure is currently withdrawn from the district as faulty. No new
// case gets a faulty version, even if its application was received before the withdrawal.
func (s *State) IsFaulty(procedure string, version int) bool {
	return slices.ContainsFunc(s.withdrawals, func(w Withdrawal) bool {
		return w.Procedure == procedure && w.Version == version && !w.IsLifted
	})
}
