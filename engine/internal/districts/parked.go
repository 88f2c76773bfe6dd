package districts

import (
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/node/subscription"
	"github.com/motcua/motcua/engine/view"
)

// DescribeParked returns a parked case as a response, with the error of its handler in a language.
func DescribeParked(p subscription.Parked, lang i18n.Lang) view.Parked {
	return view.Parked{
		Subscription: p.Subscription, District: p.District, Case: p.Case.String(), Seq: p.Seq,
		Attempts: p.Attempts, Since: p.Since, NextTry: p.Next, Error: p.Text().In(lang),
	}
}

// DescribeDeadLetter is [DescribeParked] for a dead letter.
func DescribeDeadLetter(letter subscription.DeadLetter, lang i18n.Lang) view.Parked {
	parked := subscription.Parked{
		Subscription: letter.Subscription,
		District:     letter.District,
		Case:         letter.Case,
		Seq:          letter.Seq,
		Attempts:     1,
		Since:        letter.Since,
		Reason:       letter.Reason,
	}
	return DescribeParked(parked, lang)
}
