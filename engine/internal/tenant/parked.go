package tenant

import (
	"cmp"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/view"
)

// DescribeParked returns a parked case as a response, with the error of its handler in a language.
func DescribeParked(p node.Parked, lang i18n.Lang) view.Parked {
	return view.Parked{
		Subscription: p.Subscription, District: p.District, Case: p.Case.String(), Seq: p.Seq,
		Attempts: p.Attempts, Since: p.Since, NextTry: p.Next, Error: i18n.T(cmp.Or(p.ErrorVI, p.Error), p.Error).In(lang),
	}
}
